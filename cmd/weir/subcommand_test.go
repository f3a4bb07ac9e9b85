package main

import (
	"context"
	"crypto/rand"
	"io"
	"path/filepath"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"weir/client/keys"
	"weir/cmd/internal/cli"
)

// newTestShell returns a shell with a unique home under parent. The home is created only if a
// command writes to it.
func newTestShell(parent string, out, errOut io.Writer) *shell {
	return &shell{
		Shell: cli.Shell{Out: out, Err: errOut, Output: cli.Text},
		out:   out, err: errOut, home: filepath.Join(parent, "weir-home-"+rand.Text()),
		keys: new(keys.Cache),
	}
}

// runSubcommand runs one command of sh without the root command, with node as the default of
// --node, and returns its exit status.
func runSubcommand(
	ctx context.Context, sh *shell, cmd *cobra.Command, node string, args []string,
) int {
	if err := cmd.Flags().Lookup("node").Value.(pflag.SliceValue).Replace([]string{node}); err != nil {
		panic(err)
	}
	cmd.PreRunE = func(*cobra.Command, []string) error { return sh.Begin() }
	return sh.Run(ctx, cmd, args)
}
