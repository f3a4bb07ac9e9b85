package main

import (
	"cmp"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"weir/cmd/internal/checks"
	"weir/cmd/internal/cli"
	"weir/consensus"
	"weir/internal/term"
	"weir/testnet"
	"weir/testnet/chaos"
)

// testnetCommand has the commands of weir testnet that weir forwards to this program.
func (sh *shell) testnetCommand() *cobra.Command {
	var (
		dir      string
		faults   checks.Chaos
		corrupt  checks.Corrupt
		overload checks.Overload
		soak     checks.Soak
	)
	cmd := &cobra.Command{Use: "testnet", Hidden: true}
	cmd.PersistentFlags().StringVar(&dir, "dir", "", "directory of the network")
	return cli.Group(cmd,
		faults.Command(func(c *cobra.Command) error { return sh.runChaos(c.Context(), dir, faults) }),
		corrupt.Command(func(c *cobra.Command) error { return sh.runCorrupt(c.Context(), dir, corrupt) }),
		overload.Command(func(c *cobra.Command) error {
			return sh.runOverload(c.Context(), dir, overload)
		}),
		soak.Command(func(c *cobra.Command) error { return sh.runSoak(c.Context(), dir, soak) }))
}

// fourValidators describes a network with the production timeouts, named after its command.
func fourValidators(dir, command string, protocol uint32) testnet.Options {
	return testnet.Options{
		Dir: dir, ChainID: command, Nodes: 4, Protocol: protocol,
		Deployment: testnet.Deployment{Profile: consensus.Production},
	}
}

// createTested creates a network, in a temporary directory if o names none.
func (sh *shell) createTested(o testnet.Options) (_ *testnet.Network, err error) {
	if o.Executable, err = sh.weirBinary(); err != nil {
		return nil, err
	}
	o.Ports, err = testnet.RandomPorts(o.Nodes)
	if err == nil && o.Dir == "" {
		o.Dir, err = os.MkdirTemp("", "weir-"+o.ChainID)
	}
	if err != nil {
		return nil, err
	}
	return testnet.Create(o)
}

// openTested opens the network of an earlier run of the same command, or creates it.
func (sh *shell) openTested(o testnet.Options) (*testnet.Network, error) {
	net, err := testnet.Open(o.Dir)
	switch {
	case err != nil:
		return sh.createTested(o)
	case net.ChainID != o.ChainID:
		return nil, cli.Usagef("the network in %s is not from weir testnet %s: choose another --dir",
			o.Dir, o.ChainID)
	}
	return net, nil
}

func printChecks(out io.Writer, results []chaos.Check) {
	for _, c := range results {
		if c.Passed() {
			fmt.Fprintf(out, "ok     %s (%d cases)\n", c.Name, c.Cases)
		} else {
			fmt.Fprintf(out, "WRONG  %s: %s\n", c.Name, term.Printable(cmp.Or(c.Violation, "not tested")))
		}
	}
}
