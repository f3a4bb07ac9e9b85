package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/node"
	"weir/node/config"
)

func main() {
	config.TuneGC() // use the same settings as a node
	os.Exit(run(cli.Context(), os.Args[1:], os.Stdout, os.Stderr))
}

// shell holds the state that all commands share.
type shell struct {
	cli.Shell
	weir string // path of the weir binary that validators run
}

// run executes one command line and returns its exit status.
func run(ctx context.Context, args []string, out, errOut io.Writer) int {
	sh := &shell{Shell: cli.Shell{Out: out, Err: errOut}}
	return sh.Run(ctx, sh.root(), args)
}

func (sh *shell) root() *cobra.Command {
	root := &cobra.Command{
		Use:         "weir-bench",
		Annotations: map[string]string{cobra.CommandDisplayNameAnnotation: "weir bench"},
		Short:       "Benchmark the engine, the ledger or a network",
		Example: "  weir bench engine\n  weir bench state --keys 1000000\n" +
			"  weir bench network -n 4",
		Version:           node.Version,
		Args:              cobra.NoArgs,
		RunE:              func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
		PersistentPreRunE: func(*cobra.Command, []string) error { return sh.Begin() },
	}
	root.CompletionOptions.DisableDefaultCmd = true
	root.PersistentFlags().StringVar(&sh.Output, "output", cli.Text, "output format: text or json")
	root.PersistentFlags().StringVar(&sh.weir, "weir", "",
		"weir binary for the validators (default: next to this program, or on the PATH)")
	root.PersistentFlags().String("home", "", "")
	_ = root.PersistentFlags().MarkHidden("home") // accepted anywhere, as weir does
	root.AddCommand(sh.largeCommand(), sh.testnetCommand())
	root.AddCommand(sh.engineCommand(), sh.nexmarkCommand(), sh.stateCommand(), sh.feedCommand(),
		sh.networkCommand(), sh.joinCommand(), sh.lightCommand(), sh.membersCommand(), sh.lineCommand(),
		sh.consensusCommand(), sh.steadyCommand(), sh.scaleCommand(), sh.wideCommand())
	return root
}

// weirBinary returns the path of the weir binary that validators run.
func (sh *shell) weirBinary() (string, error) {
	if sh.weir != "" {
		return sh.weir, nil
	}
	if self, err := os.Executable(); err == nil {
		sibling := filepath.Join(filepath.Dir(self), "weir"+filepath.Ext(self))
		if _, err := os.Stat(sibling); err == nil {
			return sibling, nil
		}
	}
	found, err := exec.LookPath("weir")
	if err != nil {
		return "", fmt.Errorf("find the weir program: %w; name it with --weir", err)
	}
	return found, nil
}
