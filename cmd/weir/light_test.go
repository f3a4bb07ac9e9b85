package main

import (
	"context"
	"io"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"weir/client"
)

// TestLightWitnesses checks that a light node requires one more node than witnesses, since it would
// otherwise wait forever.
func TestLightWitnesses(t *testing.T) {
	home := t.TempDir()
	ended, cancel := context.WithCancel(t.Context())
	cancel() // no node is contacted
	for witnesses, ok := range map[string]bool{"0": true, "1": true, "2": false} {
		cmd := lightShell{
			Out: io.Discard, Err: io.Discard, Connect: client.New,
			HomeDir: func() (string, error) { return home, nil },
			NodeFlag: func(cmd *cobra.Command, to *[]string) {
				cmd.Flags().StringSliceVar(to, "node", []string{"http://127.0.0.1:1", "http://127.0.0.1:2"}, "")
			},
		}.Command()
		cmd.SilenceErrors, cmd.SilenceUsage = true, true
		cmd.SetArgs([]string{
			"--trust", "7:" + strings.Repeat("ab", 32), "--pg", "", "--http", "", "--witnesses", witnesses,
		})
		if err := cmd.ExecuteContext(ended); (err == nil) != ok {
			t.Errorf("--witnesses %s with two nodes: %v", witnesses, err)
		}
	}
}
