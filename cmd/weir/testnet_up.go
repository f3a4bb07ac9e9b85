package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"weir/client/api"
	"weir/cmd/internal/cli"
	"weir/consensus"
	"weir/protocol"
	"weir/testnet"
)

// upWait is how long a network may take to answer.
const upWait = time.Minute

func testnetUpCommand(sh *shell, f *testnetFlags) *cobra.Command {
	var o testnet.Options
	var basePort int
	cmd := &cobra.Command{
		Use:   "up",
		Short: "Create a network of -n validators, or start the existing one",
		Long: "Starts a process for each validator, and returns once all of them respond. They run\n" +
			"until weir testnet down. The ports of node i are 10*i above those of node 0.\n" +
			"A stopped network of an earlier protocol version gets this binary, and is upgraded first.\n" +
			"With --rtt, --bandwidth, --loss or --slow, a new network emulates links between sites.\n" +
			"A new network has the production profile unless --profile names another.",
		Example: "  weir testnet up -n 4\n  weir testnet up -n 7 --dir /tmp/seven --base-port 30000\n" +
			"  weir testnet up --rtt 80ms --bandwidth 100",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := checkProtocol(o.Protocol); err != nil {
				return err
			}
			net, err := openOrCreate(sh, f, o, basePort)
			if err != nil {
				return err
			}
			if n := len(net.Nodes); n != o.Nodes && cmd.Flags().Changed("nodes") {
				return fmt.Errorf("%s already has a network of %d validators: "+
					"weir testnet down --remove deletes it", net.Dir, n)
			}
			if err := upgradeTestnet(cmd.Context(), sh, net, o.Protocol); err != nil {
				return err
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), upWait)
			defer cancel()
			if err := startAll(ctx, net); err != nil {
				return errors.Join(err, net.Down())
			}
			return sh.print(net, func() { printConnect(sh.out, net) })
		},
	}
	cmd.Flags().IntVarP(&o.Nodes, "nodes", "n", 4, "number of validators of a new network, 1 to 32")
	cmd.Flags().IntVar(&basePort, "base-port", 0,
		"first port of node 0 (default: the standard ports, or others if those are in use)")
	protocolFlag(cmd, &o.Protocol)
	o.Deployment.AddFlags(cmd.Flags())
	return cmd
}

// openOrCreate finds the network of the directory or makes a new one.
func openOrCreate(sh *shell, f *testnetFlags, o testnet.Options, basePort int) (
	*testnet.Network, error,
) {
	if err := o.Deployment.Check(); err != nil {
		return nil, usagef("%v", err)
	}
	dir, err := f.directory(sh)
	if err != nil {
		return nil, err
	}
	if files, err := os.ReadDir(dir); err == nil && len(files) > 0 {
		net, err := testnet.Open(dir)
		if err == nil && o.Deployment != (testnet.Deployment{}) && !net.Deployment.Has(o.Deployment) {
			return nil, fmt.Errorf("%s already has a network with other links or another profile: "+
				"weir testnet down --remove deletes it", dir)
		}
		return net, err
	}
	if o.Ports, err = testnet.ChoosePorts(basePort, o.Nodes); err != nil {
		return nil, err
	}
	o.Deployment.Profile = cmp.Or(o.Deployment.Profile, consensus.Production)
	o.Dir, o.ChainID, o.Homes = dir, "weir-testnet", sh.parts.homes
	warnOfDraft(sh.err, cmp.Or(o.Protocol, protocol.Newest))
	return testnet.Create(o)
}

// upgradeTestnet upgrades a stopped network if it is behind. One that runs is left alone, because
// its nodes may be of a release that lacks the version.
func upgradeTestnet(ctx context.Context, sh *shell, net *testnet.Network, requested uint32) error {
	for i := range net.Nodes {
		if net.Running(i) {
			return checkRunningVersion(ctx, sh, net, i, requested)
		}
	}
	if behind, err := needsUpgrade(net, requested); err != nil || !behind {
		return err
	}
	if err := net.Renew(); err != nil {
		return err
	}
	return upgradeStopped(ctx, sh, net, requested)
}

// checkRunningVersion tells how to upgrade a network whose node i runs. That is an error only if a
// version was requested.
func checkRunningVersion(
	ctx context.Context, sh *shell, net *testnet.Network, i int, requested uint32,
) error {
	ctx, cancel := context.WithTimeout(ctx, upWait)
	defer cancel()
	st, err := net.WaitFor(ctx, i, func(*api.Status) bool { return true })
	if err != nil {
		return err
	}
	version := uint32(st.ProtocolVersion)
	if st.Height == 0 || version >= cmp.Or(requested, protocol.Stable) {
		return checkNoDowngrade(version, requested)
	}
	behind := fmt.Errorf("the network is running with an earlier protocol version: to upgrade it, "+
		"run weir testnet down --dir %s, and then this command again", net.Dir)
	if requested != 0 {
		return behind
	}
	fmt.Fprintln(sh.err, "protocol:", behind)
	return nil
}

// startAll starts the nodes that do not run and waits until all answer, which they do from the
// first block on.
func startAll(ctx context.Context, net *testnet.Network) error {
	for i := range net.Nodes {
		if net.Running(i) {
			continue
		}
		if err := net.Start(i, false); err != nil {
			return err
		}
	}
	for i := range net.Nodes {
		ready := func(st *api.Status) bool { return !st.CatchingUp && st.Height > 0 }
		if _, err := net.WaitFor(ctx, i, ready); err != nil {
			return err
		}
	}
	return nil
}

// printConnect says how to use a network.
func printConnect(out io.Writer, net *testnet.Network) {
	n := net.Nodes[0]
	fmt.Fprintf(out, "%s run in %s\n"+
		"  psql -h 127.0.0.1 -p %d -U weir weir\n"+
		"  weir sql --home %s --node %s -c \"SELECT 1\"\n",
		cli.Count(len(net.Nodes), "validator"), net.Dir, n.Ports.PG, net.Dir, n.HTTP())
}
