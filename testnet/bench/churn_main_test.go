package bench

import (
	"fmt"
	"os"
	"testing"

	"weir/client"
)

// programDir contains the weir executable that the tests build.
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

// appHash returns the app hash that node i computed for a height.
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
