package testnet

import (
	"fmt"
	"math/rand/v2"
	"net"
	"time"
)

// PortStep is the distance between two nodes' ports.
const PortStep = 10

// MaxNodes bounds a network, so that two nodes' ports cannot meet.
const MaxNodes = 32

// Ports are the loopback ports of one node.
type Ports struct {
	PG      int `json:"pg"`
	HTTP    int `json:"http"`
	Metrics int `json:"metrics"`
	P2P     int `json:"p2p"`
	RPC     int `json:"rpc"`
}

// DefaultPorts are node 0's ports where nothing else is asked for.
func DefaultPorts() Ports {
	return Ports{PG: 9347, HTTP: 9348, Metrics: 9349, P2P: 26656, RPC: 26657}
}

// PortsAt puts node 0's ports at base and above it.
func PortsAt(base int) Ports {
	return Ports{PG: base, HTTP: base + 1, Metrics: base + 2, P2P: base + 3, RPC: base + 4}
}

// Node returns the ports of node i: each 10*i above those of node 0.
func (p Ports) Node(i int) Ports {
	d := PortStep * i
	return Ports{
		PG: p.PG + d, HTTP: p.HTTP + d, Metrics: p.Metrics + d, P2P: p.P2P + d, RPC: p.RPC + d,
	}
}

// all lists the ports.
func (p Ports) all() []int { return []int{p.PG, p.HTTP, p.Metrics, p.P2P, p.RPC} }

// The range in which free ports are sought: below those that Linux hands out to connections.
const (
	searchFrom = 21_000
	searchTo   = 32_000
)

// FreePorts returns ports for a network of n nodes that nobody listens on now: the default ones,
// or the first free ones of a range.
func FreePorts(n int) (Ports, error) {
	if p := DefaultPorts(); free(p, n) {
		return p, nil
	}
	return FreePortsFrom(searchFrom, n)
}

// RandomPorts returns free ports for n nodes from a random base. Another network could take the
// first free ones before a node has started, or while it is down.
func RandomPorts(n int) (Ports, error) {
	return FreePortsFrom(searchFrom+PortStep*rand.IntN(800), n)
}

// ChoosePorts returns the ports for n nodes from base on, or FreePorts if base is 0.
func ChoosePorts(base, n int) (Ports, error) {
	if base == 0 {
		return FreePorts(n)
	}
	return PortsAt(base), nil
}

// FreePortsFrom returns the first free ports for n nodes from a base on.
func FreePortsFrom(from, n int) (Ports, error) {
	for base := from; base+PortStep*n < searchTo; base += PortStep * MaxNodes {
		if p := PortsAt(base); free(p, n) {
			return p, nil
		}
	}
	return Ports{}, fmt.Errorf("there are no %d consecutive free ports between %d and %d", PortStep*n,
		from, searchTo)
}

// free reports whether all ports of n nodes can be listened on.
func free(p Ports, n int) bool {
	for i := range n {
		if p.Node(i).taken() != 0 {
			return false
		}
	}
	return true
}

// taken returns the first of the ports that cannot be listened on, 0 for none.
func (p Ports) taken() int {
	for _, port := range p.all() {
		ln, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
		if err != nil {
			return port
		}
		ln.Close()
	}
	return 0
}

// stillTaken is like taken, but gives the ports a moment to become free. A probe's socket stays
// open for that long in a child process that another goroutine happens to be starting.
func (p Ports) stillTaken() int {
	port := p.taken()
	for end := time.Now().Add(time.Second); port != 0 && time.Now().Before(end); port = p.taken() {
		time.Sleep(20 * time.Millisecond)
	}
	return port
}

// checkPorts refuses ports that do not exist.
func checkPorts(p Ports, n int) error {
	for _, port := range append(p.all(), p.Node(n-1).all()...) {
		if port < 1 || port > 65535 {
			return fmt.Errorf("port %d does not exist", port)
		}
	}
	return nil
}
