package maintenance

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/consensus"
	"weir/node/authn"
	"weir/node/config"
	"weir/node/home"
	"weir/node/setup"
	"weir/protocol"
)

// Thresholds of ExamineNetwork.
const (
	peersMin = 2           // with a single peer, the node stalls whenever that peer does
	clockMax = time.Second // maximum skew relative to the other validators
	// Even a busy network waits for the vote of a slow validator within this time.
	signatureAgeMax = 5 * time.Second
)

// networkChecker holds the inputs of the network checks.
type networkChecker struct {
	ctx     context.Context
	dir     string
	id      string
	members []string              // the other nodes, as ID@HOST:PORT
	node    *client.Client        // client of the node's HTTP API
	now     *consensus.Inspection // nil if the node is not running
}

// ExamineNetwork runs the checks of weir doctor that concern a node's place in a network of several
// organisations. It changes nothing. In a network that was not created by weir found it reports
// only a slow clock, because such nodes either run on one machine or were configured by hand.
func ExamineNetwork(ctx context.Context, dir string) (out []Finding) {
	g, err := home.ReadGenesis(dir)
	if err != nil {
		return nil // already reported by Examine
	}
	members, err := setup.Peers(g.File)
	if err != nil || len(members) == 0 {
		return examineClock(ctx, dir)
	}
	c := &networkChecker{ctx: ctx, dir: dir}
	c.id, _ = consensus.CheckNodeKey(dir) // Examine reports a damaged key
	add := func(name, detail string, err error) {
		if err != nil {
			detail = strings.ReplaceAll(err.Error(), "\n", "; ")
		}
		out = append(out, Finding{Name: name, OK: err == nil, Detail: detail})
	}
	add("fingerprint", setup.Fingerprint(g.File)+" (compare it with the other organisations)", nil)
	detail, err := consensus.CheckPackets(dir)
	add("packet size", detail, err)
	if c.node, err = connect(dir); err == nil {
		defer c.node.Close()
		c.now, err = consensus.Inspect(ctx, dir, func(ctx context.Context, path string) ([]byte, error) {
			return c.node.Ask(ctx, http.MethodGet, path, nil)
		})
	}
	running := err == nil
	if running {
		members = c.currentMembers(members)
	}
	c.members = slices.DeleteFunc(members, func(m string) bool {
		return strings.HasPrefix(m, c.id+"@")
	})
	detail, err = c.addresses()
	add("addresses", detail, err)
	if !running {
		add("network", "not checked: the node is not running", nil)
		return out
	}
	for _, check := range []struct {
		name string
		run  func() (string, error)
	}{
		{"peers", c.peers},
		{"clock", c.clock},
		{"timeouts", c.timeouts},
		{"validator", c.validator},
		{"protocol", c.protocol},
		{"evidence", c.evidence},
		{"views", c.views},
	} {
		detail, err := check.run()
		add(check.name, detail, err)
	}
	return out
}

// currentMembers returns the addresses of the members' nodes. A node that cannot answer yet admits
// the founders.
func (c *networkChecker) currentMembers(founders []string) (members []string) {
	res, err := c.node.Query(c.ctx, "SELECT address FROM public.weir_nodes WHERE address IS NOT NULL")
	if err != nil {
		return founders
	}
	for _, r := range res.Rows {
		members = append(members, *r[0])
	}
	return members
}

// strangers returns the IDs of the connected nodes that belong to no member, and that weir.toml
// does not admit.
func (c *networkChecker) strangers() (ids []string) {
	conf, _ := config.Load(c.dir) // connect has read it
	for _, p := range c.now.Peers {
		if !slices.Contains(conf.Peers.Admit, p.ID) &&
			!slices.ContainsFunc(c.members, func(m string) bool { return strings.HasPrefix(m, p.ID+"@") }) {
			ids = append(ids, p.ID)
		}
	}
	return ids
}

// addresses dials every other member. An unreachable member is not a problem if it is connected,
// because only one node of each pair needs to accept connections.
func (c *networkChecker) addresses() (string, error) {
	faults := make([]error, len(c.members))
	var asked sync.WaitGroup
	for i, m := range c.members {
		asked.Go(func() {
			id, address, _ := strings.Cut(m, "@")
			got, err := consensus.Identify(c.ctx, address)
			switch {
			case err == nil && got != id:
				faults[i] = fmt.Errorf("%s answers as node %s, not %s", address, got, id)
			case err != nil && !c.connected(id):
				faults[i] = fmt.Errorf("%s cannot be reached: %w", address, err)
			}
		})
	}
	asked.Wait()
	if err := errors.Join(faults...); err != nil {
		return "", err
	}
	return fmt.Sprintf("all %d other members answer or are connected", len(c.members)), nil
}

func (c *networkChecker) connected(id string) bool {
	return c.now != nil &&
		slices.ContainsFunc(c.now.Peers, func(p api.Peer) bool { return p.ID == id })
}

// peers checks the number of connections, and reports whether other nodes can reach this one.
func (c *networkChecker) peers() (string, error) {
	if ids := c.strangers(); len(ids) > 0 {
		return "", fmt.Errorf("blocks go to nodes of no member: %s. A removed validator stays until the "+
			"network can do without it. Remove others from persistent_peers and set filter_peers in "+
			"config.toml, or list them under [peers] in weir.toml", strings.Join(ids, ", "))
	}
	var dialled []string
	for _, p := range c.now.Peers {
		if p.Inbound {
			dialled = append(dialled, p.Name)
		}
	}
	if have := len(c.now.Peers); have < min(peersMin, len(c.members)) {
		return "", fmt.Errorf("%d are connected, but %d are needed: compare the fingerprints, and let "+
			"the other members through the firewall", have, min(peersMin, len(c.members)))
	}
	reach := "none has dialled this node, so others may not reach it"
	if len(dialled) > 0 {
		reach = strings.Join(dialled, ", ") + " can reach this node"
	}
	return fmt.Sprintf("%d are connected; %s", len(c.now.Peers), reach), nil
}

// examineClock returns a finding if the node is running, and its newest block is in the future.
func examineClock(ctx context.Context, dir string) []Finding {
	node, err := connect(dir)
	if err != nil {
		return nil
	}
	defer node.Close()
	status, err := node.Status(ctx)
	if err != nil || status.Height == 0 {
		return nil
	}
	if err := checkBlockTime(time.Until(status.BlockTime)); err != nil {
		return []Finding{{Name: "clock", Detail: err.Error()}}
	}
	return nil
}

// checkBlockTime needs no new block, because slow clocks may have halted the network.
func checkBlockTime(ahead time.Duration) error {
	if ahead <= clockMax {
		return nil
	}
	return fmt.Errorf("it is at least %v behind the time of the newest block: synchronise it",
		ahead.Truncate(time.Second))
}

func (c *networkChecker) clock() (string, error) {
	if c.now.Clock == nil {
		return "not checked: no new block arrived", checkBlockTime(time.Until(c.now.Newest))
	}
	off := c.now.Clock.Round(10 * time.Millisecond)
	if off.Abs() > clockMax {
		word := "behind"
		if off < 0 {
			word = "ahead of"
		}
		return "", fmt.Errorf("it is %v %s those of the other validators: synchronise it", off.Abs(),
			word)
	}
	return fmt.Sprintf("it differs by less than %v from those of the other validators", clockMax), nil
}

// views reports the views that may lose their state, or whose replacement has stopped.
func (c *networkChecker) views() (string, error) {
	res, err := c.node.Query(c.ctx,
		"SELECT schema, name, owner, warning FROM weir_views WHERE warning IS NOT NULL")
	if err != nil {
		return "", err
	}
	for _, r := range res.Rows {
		err = errors.Join(err, fmt.Errorf("%s.%s of %s is at risk: %s", *r[0], *r[1], *r[2], *r[3]))
	}
	return "no suspended view is about to lose its state", err
}

func (c *networkChecker) timeouts() (string, error) {
	return consensus.CheckTimeouts(c.dir, c.now.RoundTrip)
}

func (c *networkChecker) validator() (string, error) {
	switch s := c.now; {
	case s.SignedElsewhere > 0:
		return "", fmt.Errorf("another node signs with its key: block %d has a signature that this node "+
			"has not made. Stop one of the two at once", s.SignedElsewhere)
	case s.Power == 0:
		return "this node is not a validator", nil
	case s.Signed == 0 && s.LastSigned != nil && s.Newest.Sub(*s.LastSigned) < signatureAgeMax:
		return fmt.Sprintf("power %d; its votes arrive after the quorum's, so few blocks record them",
			s.Power), nil
	case s.Signed == 0:
		return "", fmt.Errorf("it has signed none of the last %d blocks", s.Blocks)
	default:
		return fmt.Sprintf("power %d, has signed %d of the last %d blocks", s.Power, s.Signed,
			s.Blocks), nil
	}
}

// connect returns a client for the HTTP API of a home's node.
func connect(dir string) (*client.Client, error) {
	conf, err := config.Load(dir)
	if err != nil {
		return nil, err
	}
	cl, err := client.New(conf.URL())
	if err != nil {
		return nil, err
	}
	if token, err := authn.OperatorToken(dir, ""); err == nil { // Examine reports a missing key
		_ = cl.Authorize(token) // it is well-formed
	}
	if !conf.Encrypted() {
		return cl, nil
	}
	if err := authn.ConfigureClient(cl, dir, ""); err != nil {
		cl.Close()
		return nil, err
	}
	return cl, nil
}

// protocol checks that this release supports all scheduled protocol upgrades.
func (c *networkChecker) protocol() (string, error) {
	res, err := c.node.Query(c.ctx, "SELECT version, height, coalesce(name, '') FROM weir_upgrade "+
		"WHERE height > 0 ORDER BY version")
	if err != nil {
		return "", err
	}
	for _, r := range res.Rows {
		version, err := strconv.ParseUint(*r[0], 10, 32)
		if err != nil {
			return "", err
		}
		if version > uint64(protocol.Newest) {
			return "", fmt.Errorf("version %d is planned for block %s, but this release knows only %d: "+
				"install the next release before then", version, *r[1], protocol.Newest)
		}
		if err := protocol.Known(uint32(version), protocol.DraftIn(*r[2])); err != nil {
			return "", fmt.Errorf("from block %s on %w", *r[1], err)
		}
	}
	return "this release knows all planned versions", nil
}

// evidence estimates whether the disk has space for the blocks that evidence of misbehaviour can
// refer to.
func (c *networkChecker) evidence() (string, error) {
	free, err := FreeBytes(home.Data(c.dir))
	if err != nil {
		return "not checked: " + err.Error(), nil
	}
	used, err := home.DirBytes(filepath.Join(home.Data(c.dir), "blockstore.db"))
	if err != nil {
		return "", err
	}
	age, kept := consensus.EvidenceAge, c.now.Newest.Sub(c.now.Oldest)
	if kept < time.Minute {
		return "not checked: the network has only just started", nil
	}
	if kept < age {
		if more := uint64(float64(used) / kept.Hours() * (age - kept).Hours()); more > free {
			return "", fmt.Errorf("%v of blocks will take %d MiB more, but only %d MiB are free", age,
				more>>20, free>>20)
		}
	}
	return fmt.Sprintf("the disk has space for %v of blocks", age), nil
}
