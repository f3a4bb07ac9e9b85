package main

import (
	"context"
	"io"
	"strings"
	"testing"
)

// TestLightWitnesses checks that a light node requires one more node than witnesses, since it would
// otherwise wait forever.
func TestLightWitnesses(t *testing.T) {
	home := t.TempDir()
	ended, cancel := context.WithCancel(t.Context())
	cancel() // no node is contacted
	for witnesses, ok := range map[string]bool{"0": true, "1": true, "2": false} {
		cmd := lightCommand(&shell{out: io.Discard, err: io.Discard, home: home})
		cmd.SilenceErrors, cmd.SilenceUsage = true, true
		cmd.SetArgs([]string{
			"--trust", "7:" + strings.Repeat("ab", 32), "--pg", "", "--http", "", "--witnesses", witnesses,
			"--node", "http://127.0.0.1:1", "--node", "http://127.0.0.1:2",
		})
		if err := cmd.ExecuteContext(ended); (err == nil) != ok {
			t.Errorf("--witnesses %s with two nodes: %v", witnesses, err)
		}
	}
}
