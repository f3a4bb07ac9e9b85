package abcisim

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"testing/synctest"
	"time"

	"weir/app"
	"weir/app/auth"
	"weir/consensus"
	"weir/ledger/store"
	"weir/node/changefeed"
	"weir/testnet/blockfuzz"
)

// cluster runs real consensus machines with the application on virtual time. As in TigerBeetle's
// simulator, it checks safety under any faults, then ends them and checks liveness.
type cluster struct {
	*sim // with the reference node
	wires
	*mesh // nil unless the replicas run their reactors
	clients
	feeds    followers
	bug      string
	replicas []*replica
	fragile  *replica    // the one whose disk gets damaged or replaced, if any
	chain    []execution // of the reference node
	counts   map[string]int
}

// clusterCounts are the events that only some seeds have. The default seeds must have each.
var clusterCounts = []string{
	"corruptions", "forged proposals", "imports", "joins by snapshot", "models", "modules",
	"partitions", "power losses", "upgrades",
}

// Planted bugs, which the checks must find.
const (
	droppedSync = "dropped-sync"
	twoTwins    = "two-twins"
)

// In virtual time.
const (
	clusterTick    = 25 * time.Millisecond
	faultsDuration = 30 * time.Second
	recoveryLimit  = time.Minute
	century        = 100 * 365 * 24 * time.Hour
)

func (c *cluster) logf(format string, args ...any) {
	if *clusterLog {
		fmt.Println(time.Since(start), fmt.Sprintf(format, args...))
	}
}

// newCluster returns four validators. The seed selects the protocol version, and whether a fifth
// replica is a candidate or a twin. Elections could give a twin a third of the power.
func newCluster(seed uint64, bug string, reactors bool) (c *cluster, err error) {
	c = &cluster{sim: &sim{rng: rand.New(rand.NewPCG(seed, 40))}, bug: bug, counts: map[string]int{}}
	for _, name := range clusterCounts {
		c.counts[name] = 0
	}
	c.sent, c.effects = map[transmission]time.Time{}, map[string]func(){}
	c.feeds = followers{sim: c.sim, sources: map[*app.App]*changefeed.Source{}}
	c.mixed, c.governs = blockfuzz.NewGenerator(), seed%2 == 1 && bug == ""
	names := []string{"v0", "v1", "v2", "v3", "v0"}
	if c.council = newCommittee(names[:4]); c.governs {
		names[4] = "v4"
	} else if bug == twoTwins {
		names = append(names, "v1")
	}
	genesis, err := c.found([]uint32{2, 4, 3, 4, 4, 3}[seed%6])
	if err != nil {
		return nil, err
	}
	for i, name := range names {
		r := &replica{name: name, disk: &disk{stores: map[string]*store.Memory{}}}
		r.twin = slices.Contains(names[:i], name) || slices.Contains(names[i+1:], name)
		r.window, r.snapshots = []uint64{0, 6, 100}[c.rng.IntN(3)], 1+c.rng.Uint64N(4)
		if c.rng.IntN(3) == 0 {
			r.skew = c.upTo(20 * time.Second)
		}
		if r.twin && seed%5 < 2 {
			r.skew = []time.Duration{century, -century}[seed%5]
		}
		r.deceived = !r.twin && bug == "" && seed>>i&1 == 1
		if r.disk.home, err = os.MkdirTemp("", "home"); err == nil {
			err = consensus.InitDetached(r.disk.home, genesis, c.council.key(name), r.twin)
		}
		if c.replicas = append(c.replicas, r); err != nil {
			return nil, err
		}
	}
	if c.governs { // a twin and a validator without its WAL would be two faults
		c.fragile = c.replicas[c.rng.IntN(len(c.replicas))]
	}
	if reactors {
		c.mesh = c.newMesh()
	}
	c.nodes = []*node{newNode()}
	c.nodes[0].state = 0
	return c, c.open(c.nodes[0])
}

// found creates the world, and returns the genesis file.
func (c *cluster) found(version uint32) (_ []byte, err error) {
	if c.world, err = newWorld(c.rng, version); err != nil {
		return nil, err
	}
	var g auth.Genesis
	if err := json.Unmarshal(c.world.appState, &g); err != nil {
		return nil, err
	}
	for i := range 5 {
		name := validatorName(i)
		g.Gateways = append(g.Gateways,
			auth.Gateway{Node: name, Key: publicKey(keyOf("gateway " + name))})
	}
	g.Roles[1].Gateways, g.Roles[1].Keys[0].Admin = []string{auth.AnyWriter}, true
	if version >= 3 {
		g.Parameters.Wasm = 1
	}
	if c.governs {
		g.Parameters.EpochMS = 5000
	}
	if c.world.appState, err = json.Marshal(g); err != nil {
		return nil, err
	}
	spec := consensus.GenesisSpec{
		ID: c.world.domain.ChainID, Time: start, Version: uint64(version), AppState: c.world.appState,
	}
	for _, f := range c.council.founders {
		spec.Validators = append(spec.Validators, consensus.GenesisValidator(f.Node, f.Key, f.Power))
	}
	return spec.Genesis()
}

// advance lets one tick pass.
func (c *cluster) advance() error {
	time.Sleep(clusterTick)
	synctest.Wait()
	for _, r := range c.replicas {
		if err := c.supervise(r); err != nil {
			return err
		}
	}
	if err := errors.Join(c.followFeeds(), c.relay()); err != nil {
		return err
	}
	if c.gossip(); c.mesh != nil {
		return errors.Join(c.deliver(), c.carry(), c.checkReads())
	}
	return c.deliver()
}

func (c *cluster) runFaults() error {
	switch c.bug {
	case replays:
		return c.runReplays()
	case falseBlockSync:
		return c.runFalseBlockSync()
	}
	if c.heal(); c.bug == twoTwins {
		for _, r := range c.replicas[3:] {
			r.side = 1
		}
	}
	for range faultsDuration / clusterTick {
		if err := c.advance(); err != nil {
			return err
		}
		if c.rng.IntN(5) == 0 {
			c.work()
		}
		if c.rng.IntN(40) == 0 && c.bug != twoTwins {
			c.disturb()
		}
	}
	return nil
}

// runRecovery ends the faults, and waits until a new write has reached every honest replica and
// every link.
func (c *cluster) runRecovery() error {
	c.heal()
	c.fragile = nil
	before, written := len(c.events), int64(0)
	for tick := range recoveryLimit / clusterTick {
		if err := c.advance(); err != nil {
			return err
		}
		switch {
		case written > 0:
			if !slices.ContainsFunc(c.replicas, func(r *replica) bool {
				return !r.twin && r.acknowledged < written
			}) && c.linksHave(written) {
				return nil
			}
		case len(c.events) > before:
			written = int64(len(c.chain))
		case len(c.world.setup) > 0:
			c.work()
		case tick%20 == 0:
			c.increment()
		}
	}
	state := ""
	for _, r := range c.replicas {
		if r.running() {
			height, round := r.process.machine.Round()
			state += fmt.Sprintf("; %s is at %d/%d", r.name, height, round)
		} else if r.powered() {
			state += fmt.Sprintf("; %s is syncing at %d", r.name, r.acknowledged)
		}
	}
	for _, source := range linkSources {
		if l := linkOf(c.nodes[0].app.Snapshot(), source); l != nil {
			state += fmt.Sprintf("; the link to %s is %s at %d", source, l.State, l.Height)
		}
	}
	return fmt.Errorf("no progress %v after the faults have ended%s", recoveryLimit, state)
}
