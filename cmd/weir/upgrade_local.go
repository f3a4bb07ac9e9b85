package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"weir/client"
	"weir/client/api"
	"weir/cmd/internal/cli"
	"weir/consensus"
	"weir/internal/term"
	"weir/node"
	"weir/node/config"
	"weir/node/home"
	"weir/node/maintenance"
	"weir/node/setup"
	"weir/protocol"
	"weir/testnet"
)

// This file has the upgrade with which weir dev and weir testnet up begin.

// protocolFlag adds --protocol to a command that runs a local network.
func protocolFlag(cmd *cobra.Command, version *uint32) {
	cmd.Flags().Uint32Var(version, "protocol", 0,
		"protocol version (0: the newest for a new network, the newest frozen one for an existing one)")
}

// checkProtocol checks the value of --protocol.
func checkProtocol(version uint32) error {
	return cli.Usage(setup.CheckNewVersion(cmp.Or(version, protocol.Stable)))
}

// checkNoDowngrade refuses a value of --protocol that a network has left behind.
func checkNoDowngrade(current, requested uint32) error {
	if requested != 0 && requested < current {
		return fmt.Errorf("the network runs protocol version %d and cannot go back to version %d",
			current, requested)
	}
	return nil
}

func warnOfDraft(errOut io.Writer, version uint32) {
	if protocol.DraftOf(version) != 0 {
		fmt.Fprintf(errOut, "protocol: version %d is a draft: a later release may refuse this network\n",
			version)
	}
}

// storedVersion returns the oldest protocol version that the stopped nodes of a network may have.
func storedVersion(net *testnet.Network) (uint32, error) {
	oldest := ^uint32(0)
	for _, n := range net.Nodes {
		var state struct {
			Version uint32 `json:"protocol_version"`
		}
		gen, err := home.ReadGenesis(n.Home)
		if err == nil {
			err = json.Unmarshal(gen.AppState, &state)
		}
		if err != nil {
			return 0, err
		}
		if state.Version < protocol.Newest {
			state.Version = max(state.Version, lastBlockVersion(n.Home))
		}
		oldest = min(oldest, state.Version)
	}
	return oldest, nil
}

// lastBlockVersion returns the protocol version in the last header of a home, or 0 if there is
// none. It leaves errors to the start of the node, which explains them.
func lastBlockVersion(dir string) uint32 {
	stores, err := consensus.OpenStores(dir)
	if err != nil {
		return 0
	}
	defer stores.Close()
	header, err := stores.Header(stores.Height())
	if err != nil {
		return 0
	}
	return uint32(header.Version.App)
}

// needsUpgrade reports whether a stopped network may be behind the version that --protocol asks
// for.
func needsUpgrade(net *testnet.Network, requested uint32) (bool, error) {
	version, err := storedVersion(net)
	if err != nil {
		return false, err
	}
	return version < cmp.Or(requested, protocol.Stable), checkNoDowngrade(version, requested)
}

// upgradeStopped upgrades a stopped local network, and stops it again. Its nodes run in this
// process meanwhile, without their ports for clients, so that none meets the old version. A network
// that the owner's key cannot upgrade alone is left as it is, unless a version was requested.
func upgradeStopped(ctx context.Context, sh *shell, net *testnet.Network, requested uint32) error {
	running, stop := context.WithCancel(ctx)
	defer stop()
	ports, err := testnet.RandomPorts(len(net.Nodes))
	if err != nil {
		return err
	}
	var nodes sync.WaitGroup
	urls, failures := make([]string, len(net.Nodes)), make([]error, len(net.Nodes))
	for i, n := range net.Nodes {
		address := loopback(ports.Node(i).HTTP)
		urls[i] = "http://" + address
		nodes.Go(func() {
			defer stop()
			failures[i] = maintenance.Explain(n.Home, runPrivately(running, net, n.Home, address))
		})
	}
	err = upgradeNodes(running, sh, net.Dir, urls, requested)
	stop()
	nodes.Wait()
	if failure := errors.Join(failures...); failure != nil || ctx.Err() != nil || requested != 0 {
		return cmp.Or(failure, err)
	}
	if err != nil {
		fmt.Fprintf(sh.err, "protocol: the network was not upgraded, and may accept no writes: %v\n", err)
	}
	return nil
}

// runPrivately runs a node that serves only HTTP, at the given address.
func runPrivately(ctx context.Context, net *testnet.Network, dir, address string) error {
	o, err := nodeOptions(ctx, dir, true)
	if err != nil {
		return err
	}
	o.PG, o.HTTP, o.Metrics, o.TLS, o.Backup = "", address, "", config.TLS{}, config.Backup{}
	o.Log, o.SharedProcess = slog.New(slog.DiscardHandler), true
	if net.Deployment.Emulated() {
		proxy, err := testnet.ServeLink(dir)
		if err != nil {
			return err
		}
		defer proxy.Close()
	}
	return node.Run(ctx, o)
}

// upgradeNodes upgrades the running nodes of the network in dir with its owner's key.
func upgradeNodes(
	ctx context.Context, sh *shell, dir string, urls []string, requested uint32,
) error {
	local := *sh
	local.home = dir
	v := &orgAdmin{sh: &local, nodes: urls[:1], key: setup.OwnerKey}
	u, err := (&upgradeFlags{
		protocol: requested, governRole: setup.OwnerRole, governKey: setup.OwnerKey,
	}).upgrader(v)
	if err != nil {
		return err
	}
	defer v.client.Close()
	u.Unattended = true
	u.Progress = func(line string) { fmt.Fprintln(sh.err, "protocol:", term.Printable(line)) }
	if err := awaitNodes(ctx, urls, protocol.First); err != nil {
		return err
	}
	p, err := u.Plan(ctx)
	if err != nil {
		return err
	}
	if err := checkNoDowngrade(p.From, requested); err != nil {
		return err
	}
	if err := u.Run(ctx, p); err != nil {
		return err
	}
	if len(p.Steps) > 0 {
		u.Progress("existing views keep their old meaning until weir upgrade replaces them")
		warnOfDraft(sh.err, p.To)
	}
	return awaitNodes(ctx, urls, p.To)
}

// awaitNodes waits until nodes respond, have caught up, and run at least a protocol version.
func awaitNodes(ctx context.Context, urls []string, version uint32) error {
	ready := func(st *api.Status) bool {
		return st.Height > 0 && !st.CatchingUp && st.ProtocolVersion >= int64(version)
	}
	for _, url := range urls {
		c, err := client.New(url)
		if err != nil {
			return err
		}
		defer c.Close()
		for st, err := c.Status(ctx); err != nil || !ready(st); st, err = c.Status(ctx) {
			select {
			case <-ctx.Done():
				return errors.Join(ctx.Err(), err)
			case <-time.After(100 * time.Millisecond):
			}
		}
	}
	return nil
}
