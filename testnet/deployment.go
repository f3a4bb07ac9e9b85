package testnet

import (
	"cmp"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"time"

	"github.com/spf13/pflag"

	"weir/consensus"
	"weir/testnet/wan"
)

// Deployment makes a network on one machine behave like one between sites.
type Deployment struct {
	// Profile selects the consensus settings. If it is empty, they are the production ones on emulated
	// links, and the local ones otherwise.
	Profile consensus.Profile `json:"profile,omitempty"`
	Link    wan.Link          `json:"link"`              // between every two nodes
	Slow    time.Duration     `json:"slow_ns,omitempty"` // added to the round trips of the last node
}

// AddFlags defines the flags that set d, with its profile as the default.
func (d *Deployment) AddFlags(f *pflag.FlagSet) {
	f.StringVar((*string)(&d.Profile), "profile", string(d.Profile),
		"consensus settings: production, as from weir found, or local")
	f.DurationVar(&d.Link.RoundTrip, "rtt", 0, "round trip between validators, such as 80ms")
	f.Float64Var(&d.Link.Mbits, "bandwidth", 0, "Mbit/s of each link between validators (0: no limit)")
	f.Float64Var(&d.Link.Loss, "loss", 0, "percentage of packets that are lost and sent again")
	f.DurationVar(&d.Slow, "slow", 0, "additional round trip of the last validator")
}

// Check validates the deployment.
func (d Deployment) Check() error {
	if d.Profile != "" && d.Profile != consensus.Local && d.Profile != consensus.Production {
		return fmt.Errorf("unknown profile %q: it must be production or local", d.Profile)
	}
	if err := d.Link.Check(); err != nil {
		return err
	}
	return wan.Link{RoundTrip: d.Slow}.Check()
}

// Has reports whether d has the links of want, and its profile if it names one.
func (d Deployment) Has(want Deployment) bool {
	want.Profile = cmp.Or(want.Profile, d.Profile)
	return d == want
}

// Emulated reports whether the nodes need ServeLink.
func (d Deployment) Emulated() bool { return d.Link != wan.Link{} || d.Slow > 0 }

// linkAddress is where the proxy of a node listens. The port follows those of CometBFT.
func (n *Node) linkAddress() string { return fmt.Sprintf("127.0.0.1:%d", n.Ports.RPC+1) }

// deploy configures new homes. On emulated links, a node dials only the nodes after it, so the
// proxy of the last node carries all of that node's traffic.
func (n *Network) deploy() error {
	d := n.Deployment
	var later []string
	for i := len(n.Nodes) - 1; i >= 0; i-- {
		node := n.Nodes[i]
		if d.Profile == consensus.Production || d.Profile == "" && d.Emulated() {
			if err := consensus.UseProductionTiming(node.Home); err != nil {
				return err
			}
		}
		if !d.Emulated() {
			continue
		}
		id, err := consensus.CheckNodeKey(node.Home)
		if err == nil {
			err = consensus.SetPeers(node.Home, later)
		}
		if err != nil {
			return err
		}
		later = append(later, id+"@"+node.linkAddress())
	}
	return nil
}

// ServeLink starts the proxy through which peers reach the node of a home. The node's own process
// runs it, so the two are stopped and killed together.
func ServeLink(home string) (io.Closer, error) {
	n, err := Open(filepath.Dir(home))
	if err != nil {
		return nil, err
	}
	for i, node := range n.Nodes {
		if node.Home != home {
			continue
		}
		ln, err := net.Listen("tcp", node.linkAddress())
		if err != nil {
			return nil, fmt.Errorf("emulate the links of node %d: %w", i, err)
		}
		link := n.Deployment.Link
		if i == len(n.Nodes)-1 {
			link.RoundTrip += n.Deployment.Slow
		}
		go link.Serve(ln, fmt.Sprintf("127.0.0.1:%d", node.Ports.P2P))
		return ln, nil
	}
	return nil, fmt.Errorf("%s is not a node of the network in %s", home, n.Dir)
}
