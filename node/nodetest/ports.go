package nodetest

import (
	"fmt"
	"net"
	"testing"
)

// Each network takes a group of consecutive ports from a range that no other package uses. The
// range is below the ephemeral ports.
//
// Packages are tested in parallel, and another process can take a free port before the node listens
// on it. Each package therefore has its own range: edge/queuetest from 12,000, cmd/weir from
// 13,000, node from 16,000, testnet/scenario from 20,000, callers of testnet.FreePorts from 21,000,
// consensus from 23,000, and the other packages of testnet from 26,100.
const (
	firstPort       = 10_000
	lastPort        = 11_999
	portsPerNetwork = 5 // the lock, then peers, RPC, PostgreSQL and HTTP
)

// ports returns the first of four consecutive free ports. Until the test ends it listens on the
// preceding port, as a lock that keeps other processes out of the group even while the node is
// starting.
func ports(t host) int {
	t.Helper()
	for base := firstPort; base+portsPerNetwork <= lastPort+1; base += portsPerNetwork {
		lock, err := net.Listen("tcp", loopback(base))
		if err != nil {
			continue
		}
		if free(base+1, portsPerNetwork-1) {
			t.Cleanup(func() { _ = lock.Close() })
			return base + 1
		}
		_ = lock.Close()
	}
	t.Fatalf("no %d free ports in a row from %d to %d", portsPerNetwork, firstPort, lastPort)
	return 0
}

// ReservePorts returns the first of four consecutive ports that no other test takes until this one
// ends.
func ReservePorts(t testing.TB) int { return ports(t) }

func free(port, n int) bool {
	for i := range n {
		l, err := net.Listen("tcp", loopback(port+i))
		if err != nil {
			return false
		}
		_ = l.Close()
	}
	return true
}

func loopback(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }
