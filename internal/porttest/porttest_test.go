package porttest

import (
	"net"
	"testing"
)

// TestPorts holds the ports of one network while others search for theirs, as happens when several
// packages are tested.
func TestPorts(t *testing.T) {
	seen := map[int]bool{}
	for range 3 {
		first := Reserve(t)
		for port := first; port < first+4; port++ {
			if seen[port] {
				t.Errorf("two networks have port %d", port)
			}
			seen[port] = true
			l, err := net.Listen("tcp", loopback(port))
			if err != nil {
				t.Fatal(err)
			}
			_ = l.Close()
		}
	}
}
