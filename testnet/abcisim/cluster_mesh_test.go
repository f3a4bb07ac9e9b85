package abcisim

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"weir/consensus/simulator"
)

// withReactors selects a cluster whose replicas run all the reactors of a deployed node.
const withReactors = "reactors"

// TestClusterWithReactors has the faults, workload and checks of TestCluster. The seed selects
// them, but not the order of goroutines, so a failure may take several runs to repeat.
func TestClusterWithReactors(t *testing.T) { searchClusters(t, withReactors) }

// mesh connects the reactors of all replicas. Like TCP, a connection keeps the order of its
// packets, and loses none while it lasts.
type mesh struct {
	faulty      []*replica // they withhold and corrupt packets, also after the other faults have ended
	connections []*connection
	redial      map[[2]*replica]time.Time
	habits      map[route]uint64 // see corrupt
	reads       []*read

	mu   sync.Mutex // guards bugs, and the outbox of each stream
	bugs error
}

type connection struct {
	replicas [2]*replica
	ends     [2]*simulator.Conn
	streams  [2]*stream // from each end
	moved    time.Time  // when packets could last pass
}

// stream is one direction of a connection.
type stream struct {
	from     *process
	outbox   []simulator.Packet
	inFlight []flight
	arrived  chan simulator.Packet // for the goroutine that receives them
	previous []simulator.Packet    // a sample of what a faulty sender has sent
}

type flight struct {
	simulator.Packet
	arrival time.Time
}

// meshCounts are the events that every run with reactors has.
var meshCounts = []string{
	"compact blocks", "confirmed reads", "corrupt packets", "disconnections", "requests for parts",
	"synced blocks", "ticks with adaptive timeouts", "withheld packets",
}

// countedKinds names some kinds of packets.
var countedKinds = map[string]string{
	"5a/2": "compact blocks", "5a/4": "requests for parts", "5a/5": "requests for blocks",
	"blocksync.BlockResponse": "synced blocks",
}

// connectionTimeout is shorter than CometBFT's, so that a partition can also end connections.
const connectionTimeout = 3 * time.Second

// newMesh makes the twins faulty. Where validators change, none stays below a third of the power.
func (c *cluster) newMesh() *mesh {
	for _, name := range meshCounts {
		c.counts[name] = 0
	}
	faulty := slices.DeleteFunc(slices.Clone(c.replicas), func(r *replica) bool { return !r.twin })
	return &mesh{faulty: faulty, redial: map[[2]*replica]time.Time{}, habits: map[route]uint64{}}
}

// carry ends and makes connections, and moves their packets.
func (c *cluster) carry() error {
	c.connections = slices.DeleteFunc(c.connections, c.closeIfBroken)
	for i, a := range c.replicas {
		for _, b := range c.replicas[:i] {
			pair := [2]*replica{a, b}
			if a.powered() && b.powered() && a.side == b.side && !time.Now().Before(c.redial[pair]) {
				c.connect(pair)
			}
		}
		if a.running() && a.process.machine.RoundTrip() > 0 {
			c.counts["ticks with adaptive timeouts"]++
		}
	}
	for _, n := range c.connections {
		for i, s := range n.streams {
			c.transmit(n.replicas[i], n.replicas[1-i], s)
		}
		if n.replicas[0].side != n.replicas[1].side {
			continue
		}
		n.moved = time.Now()
		for i, s := range n.streams {
			for !n.replicas[i].mute && len(s.inFlight) > 0 && len(s.arrived) < cap(s.arrived) &&
				!s.inFlight[0].arrival.After(time.Now()) {
				s.arrived <- s.inFlight[0].Packet
				s.inFlight = s.inFlight[1:]
			}
		}
	}
	synctest.Wait()
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.bugs
}

func (c *cluster) connect(pair [2]*replica) {
	n := &connection{replicas: pair, moved: time.Now()}
	for i, r := range pair {
		s := &stream{from: r.process, arrived: make(chan simulator.Packet, 256)}
		n.streams[i] = s
		n.ends[i] = s.from.machine.Connect(pair[1-i].process.machine, func(p simulator.Packet) {
			s.from.power.Lock()
			defer s.from.power.Unlock()
			if s.from.remains == nil {
				c.mu.Lock()
				defer c.mu.Unlock()
				s.outbox = append(s.outbox, p)
			}
		})
	}
	for i, s := range n.streams {
		go func() {
			for p := range s.arrived {
				if end := n.ends[1-i]; end.IsRunning() {
					err := end.Receive(p)
					c.mu.Lock()
					c.bugs = errors.Join(c.bugs, err)
					c.mu.Unlock()
				}
			}
		}()
	}
	c.connections, c.redial[pair] = append(c.connections, n), time.Now().Add(century)
}

// closeIfBroken closes a connection if a process or a reactor has ended it, or by chance on a lossy
// network.
func (c *cluster) closeIfBroken(n *connection) bool {
	broken := time.Since(n.moved) > connectionTimeout || c.rng.Float64() < c.loss/20
	for i, r := range n.replicas {
		broken = broken || r.process != n.streams[i].from || !n.ends[i].IsRunning()
	}
	if broken {
		c.counts["disconnections"]++
		for i, end := range n.ends {
			end.Disconnect()
			close(n.streams[i].arrived)
		}
		c.redial[n.replicas] = time.Now().Add(c.upTo(time.Second))
	}
	return broken
}

// transmit schedules the packets that a replica has sent since the last tick.
func (c *cluster) transmit(from, to *replica, s *stream) {
	c.mu.Lock()
	packets := s.outbox
	s.outbox = nil
	c.mu.Unlock()
	if slices.Contains(c.faulty, from) {
		packets = c.corrupt(from, to, s, packets)
	}
	arrival := time.Now().Add(c.upTo(c.delay))
	for _, p := range packets {
		if name := countedKinds[p.Kind]; name != "" {
			c.counts[name]++
		}
		s.inFlight = append(s.inFlight, flight{p, arrival})
	}
}

// read is a linearizable read in progress.
type read struct {
	replica *replica
	process *process
	decided int64      // a block that some replica had committed before the read began
	height  chan int64 // of the state that it may read; 0 if it has timed out
}

// checkReads starts reads at random replicas, and checks that none gets an outdated state.
func (c *cluster) checkReads() (err error) {
	if r := c.replicas[c.rng.IntN(len(c.replicas))]; r.running() && r.acknowledged > 0 &&
		!r.damaged && len(c.reads) < 4 {
		rd := &read{r, r.process, int64(len(c.chain)), make(chan int64, 1)}
		c.reads = append(c.reads, rd)
		go func() {
			ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
			defer cancel()
			if rd.process.machine.ReadIndex().Confirm(ctx) == nil {
				rd.height <- rd.process.Snapshot().Height()
			}
			close(rd.height)
		}()
	}
	c.reads = slices.DeleteFunc(c.reads, func(rd *read) bool {
		select {
		case height, confirmed := <-rd.height:
			if confirmed && rd.process.remains == nil {
				if c.counts["confirmed reads"]++; height < rd.decided {
					err = fmt.Errorf("stale read: %s confirms height %d after block %d", rd.replica.name,
						height, rd.decided)
				}
			}
			return true
		default:
			return false
		}
	})
	return err
}

// In virtual time: how long a network is left idle, which is enough to fall asleep, and the gap
// between blocks at which operators are alerted.
const idleDuration, haltAlert = 2 * time.Minute, 30 * time.Second

// runSleep leaves a new network without clients. It must make blocks all the same, and must not
// give the first write the time at which it fell asleep.
func (c *cluster) runSleep() error {
	c.heal()
	defer func(faulty []*replica) { c.faulty = faulty }(c.faulty)
	c.faulty = nil // they would keep it awake
	woken := time.Now().Add(idleDuration + c.upTo(10*time.Second))
	for last := time.Now(); len(c.world.setup) > 0; {
		height := len(c.chain)
		if time.Now().After(woken) {
			c.work()
		}
		if err := c.advance(); err != nil {
			return err
		}
		switch gap := time.Since(last); {
		case gap > haltAlert || time.Since(woken) > haltAlert:
			return fmt.Errorf("no progress in an idle network, whose last block is %v old", gap)
		case len(c.chain) > height && gap > 5*time.Second:
			c.counts["sleeps"]++
			fallthrough
		case len(c.chain) > height:
			last = time.Now()
		}
	}
	if age := woken.Sub(c.chain[len(c.chain)-1].request.Time); age > 5*time.Second {
		return fmt.Errorf("outdated time: a write is dated %v before it was sent", age)
	}
	return nil
}
