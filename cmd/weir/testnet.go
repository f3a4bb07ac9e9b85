package main

import (
	"path/filepath"
	"strconv"

	"github.com/spf13/cobra"

	"weir/cmd/internal/checks"
	"weir/cmd/internal/cli"
	"weir/testnet"
	"weir/testnet/tree"
)

// testnetFlags are the flags that the commands of weir testnet share.
type testnetFlags struct{ dir string }

func testnetCommand(sh *shell) *cobra.Command {
	f := new(testnetFlags)
	cmd := &cobra.Command{
		Use:   "testnet",
		Short: "Run a local network of several validators, and stop or kill them",
		Example: "  weir testnet up -n 4\n  weir testnet kill 2\n  weir testnet status\n" +
			"  weir testnet restart 2\n  weir testnet down",
		Args: cobra.NoArgs,
		RunE: cli.NeedSubcommand,
	}
	cmd.PersistentFlags().StringVar(&f.dir, "dir", "",
		"directory of the network (default: testnet in the home)")
	cmd.AddCommand(
		testnetUpCommand(sh, f), testnetStatusCommand(sh, f), testnetDownCommand(sh, f),
		testnetTreeCommand(sh, f), new(checks.Chaos).Command(sh.forward),
		new(checks.Soak).Command(sh.forward), new(checks.Corrupt).Command(sh.forward),
		new(checks.Overload).Command(sh.forward),
		testnetFault(sh, f, "kill", "Kill a node, as a crash would",
			func(n *testnet.Network, i int) error { return n.Kill(i) }),
		testnetFault(sh, f, "pause", "Pause the process of a node",
			func(n *testnet.Network, i int) error { return n.Pause(i) }),
		testnetFault(sh, f, "resume", "Resume a paused node",
			func(n *testnet.Network, i int) error { return n.Resume(i) }),
		testnetFault(sh, f, "restart", "Start a node, or stop and start it if it is running",
			func(n *testnet.Network, i int) error { return n.Restart(i, false) }),
	)
	return cmd
}

// directory resolves --dir.
func (f *testnetFlags) directory(sh *shell) (string, error) {
	if f.dir != "" {
		return filepath.Abs(f.dir)
	}
	home, err := sh.homeDir()
	return filepath.Join(home, "testnet"), err
}

// open finds the network.
func (f *testnetFlags) open(sh *shell) (*testnet.Network, error) {
	dir, err := f.directory(sh)
	if err != nil {
		return nil, err
	}
	if t := tree.Open(dir); t != nil {
		return nil, usagef("%s has a tree of networks: choose one, as in --dir %s", dir, t.Parent.Dir)
	}
	return testnet.Open(dir)
}

// testnetFault makes a command that does something to one node.
func testnetFault(
	sh *shell, f *testnetFlags, name, short string, do func(*testnet.Network, int) error,
) *cobra.Command {
	return &cobra.Command{
		Use:     name + " NODE",
		Short:   short,
		Example: "  weir testnet " + name + " 2",
		Args:    cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			i, err := strconv.Atoi(args[0])
			if err != nil {
				return usagef("%q is not the number of a node", args[0])
			}
			net, err := f.open(sh)
			if err != nil {
				return err
			}
			if _, err := net.Node(i); err != nil {
				return err
			}
			return do(net, i)
		},
	}
}
