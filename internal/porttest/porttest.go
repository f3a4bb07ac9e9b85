package porttest

import (
	"fmt"
	"net"
)

// Packages that search for ports themselves have other ranges: edge/queuetest from 12,000, cmd/weir
// from 13,000, node from 16,000, testnet/scenario from 20,000, callers of testnet.FreePorts from
// 21,000, consensus from 23,000, and the other packages of testnet from 26,100.
const (
	firstPort = 10_000
	lastPort  = 11_999
	groupSize = 5 // the lock, and as many ports as a node needs
)

// T is the part of testing.TB that a reservation needs.
type T interface {
	Helper()
	Cleanup(func())
	Fatalf(format string, args ...any)
}

// Reserve returns the first of four consecutive free ports. Until the test ends it listens on the
// preceding port, as a lock that keeps other tests out of the group.
func Reserve(t T) int {
	t.Helper()
	for base := firstPort; base+groupSize <= lastPort+1; base += groupSize {
		lock, err := net.Listen("tcp", loopback(base))
		if err != nil {
			continue
		}
		if free(base+1, groupSize-1) {
			t.Cleanup(func() { _ = lock.Close() })
			return base + 1
		}
		_ = lock.Close()
	}
	t.Fatalf("no %d free ports in a row from %d to %d", groupSize, firstPort, lastPort)
	return 0
}

// Address reserves a port, and returns its address.
func Address(t T) string {
	t.Helper()
	return loopback(Reserve(t))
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
