package nodetest

import (
	"fmt"
	"net"
)

// The ports of networks come in blocks from a range that nothing else in the house uses. It lies
// below the ports that systems hand out to connections.
//
// Packages are tested side by side, and a port that was found free is open to all until its node
// listens. So each package seeks in a range of its own: edge/queuetest from 12,000, cmd/weir from
// 13,000, node from 16,000, testnet/scenario from 20,000, whoever calls testnet.FreePorts from
// 21,000, consensus from 23,000, and the other packages of testnet from 26,100.
const (
	firstPort = 10_000
	lastPort  = 11_999
	block     = 5 // the lock, then those of peers, RPC, PostgreSQL and HTTP
)

// ports returns the first of four free ports in a row. Until the test ends it listens on the port
// below them, which keeps every other process from that block, also while the node is starting.
func ports(t host) int {
	t.Helper()
	for base := firstPort; base+block <= lastPort+1; base += block {
		lock, err := net.Listen("tcp", loopback(base))
		if err != nil {
			continue
		}
		if free(base+1, block-1) {
			t.Cleanup(func() { _ = lock.Close() })
			return base + 1
		}
		_ = lock.Close()
	}
	t.Fatalf("no %d free ports in a row from %d to %d", block, firstPort, lastPort)
	return 0
}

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
