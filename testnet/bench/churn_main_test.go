package bench

import (
	"fmt"
	"os"
	"testing"

	"weir/client"
)

// programDir has the program that the tests' nodes run.
var programDir string

func TestMain(m *testing.M) {
	dir, err := os.MkdirTemp("", "churn")
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
	programDir = dir
	status := m.Run()
	if err := os.RemoveAll(dir); err != nil {
		fmt.Println(err)
		status = 1
	}
	os.Exit(status)
}

// appHash is what node i has computed after a block.
func appHash(t *testing.T, net *churnNetwork, i int, height int64) ([]byte, error) {
	t.Helper()
	c, err := client.New(net.Nodes[i].HTTP())
	if err != nil {
		return nil, err
	}
	defer c.Close()
	h, err := c.AppHash(t.Context(), height)
	if err != nil {
		return nil, err
	}
	return h.AppHash, nil
}
