package nodetest

import (
	"fmt"
	"testing"

	"weir/internal/porttest"
)

// ReservePorts returns the first of four consecutive ports that no other test takes until this one
// ends.
func ReservePorts(t testing.TB) int { return porttest.Reserve(t) }

func loopback(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }
