package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"

	"weir/app/protocol"
	"weir/client/api"
	"weir/testnet"
)

// upWait is how long a network may take to answer.
const upWait = time.Minute

func (sh *shell) testnetUpCommand(f *testnetFlags) *cobra.Command {
	var nodes, basePort int
	var protocolVersion uint32
	cmd := &cobra.Command{
		Use:   "up",
		Short: "Create a network of -n validators, or start the existing one",
		Long: "Starts a process for each validator, and returns once all of them respond. They run\n" +
			"until weir testnet down. The ports of node i are 10*i above those of node 0.\n" +
			"A stopped network of protocol version 1 is restarted with this binary and upgraded to\n" +
			"version 2.",
		Example: "  weir testnet up -n 4\n  weir testnet up -n 7 --dir /tmp/seven --base-port 30000",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := checkProtocol(protocolVersion); err != nil {
				return err
			}
			net, err := sh.openOrCreate(f, nodes, basePort, protocolVersion)
			if err != nil {
				return err
			}
			if n := len(net.Nodes); n != nodes && cmd.Flags().Changed("nodes") {
				return fmt.Errorf("%s already has a network of %d validators: "+
					"weir testnet down --remove deletes it", net.Dir, n)
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), upWait)
			defer cancel()
			// A node that runs may be of a release that does not know the newest rules.
			moves := protocolVersion > protocol.First+1 ||
				protocolVersion != protocol.First && createdWithV1(net.Dir)
			for i := range net.Nodes {
				moves = moves && !net.Running(i)
			}
			if moves {
				if err := net.Renew(); err != nil {
					return err
				}
			}
			if err := startAll(ctx, net); err != nil {
				return errors.Join(err, net.Down())
			}
			if protocolVersion != 0 {
				if err := sh.upgradeTo(ctx, net.Nodes[0].HTTP(), net.Dir, protocolVersion); err != nil {
					return err
				}
			} else if moves {
				sh.upgradeFromV1(ctx, net.Nodes[0].HTTP(), net.Dir)
			}
			return sh.print(net, func() { sh.printConnect(net) })
		},
	}
	cmd.Flags().IntVarP(&nodes, "nodes", "n", 4, "number of validators of a new network, 1 to 32")
	cmd.Flags().IntVar(&basePort, "base-port", 0,
		"first port of node 0 (default: the standard ports, or others if those are in use)")
	protocolFlag(cmd, &protocolVersion)
	return cmd
}

// openOrCreate finds the network of the directory or makes a new one.
func (sh *shell) openOrCreate(f *testnetFlags, nodes, basePort int, protocolVersion uint32) (
	*testnet.Network, error,
) {
	dir, err := f.directory(sh)
	if err != nil {
		return nil, err
	}
	if files, err := os.ReadDir(dir); err == nil && len(files) > 0 {
		return testnet.Open(dir)
	}
	ports, err := testnet.ChoosePorts(basePort, nodes)
	if err != nil {
		return nil, err
	}
	return testnet.Create(testnet.Options{
		Dir: dir, ChainID: "weir-testnet", Nodes: nodes, Ports: ports, Homes: sh.parts.homes,
		Protocol: protocolVersion,
	})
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
func (sh *shell) printConnect(net *testnet.Network) {
	n := net.Nodes[0]
	fmt.Fprintf(sh.out, "%s run in %s\n"+
		"  psql -h 127.0.0.1 -p %d -U weir weir\n"+
		"  weir sql --home %s --node %s -c \"SELECT 1\"\n",
		count(len(net.Nodes), "validator"), net.Dir, n.Ports.PG, net.Dir, n.HTTP())
}
