package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"weir/client"
	"weir/cmd/internal/sqlshell"
	"weir/ledger/store"
	"weir/node"
	"weir/node/maintenance"
	"weir/protocol"
	"weir/testnet"
)

// devFlags are the flags of weir dev.
type devFlags struct {
	fresh     bool
	memory    bool
	wasm      bool
	pg, http  string
	protocol  uint32
	stopAtEOF bool
	origins   originsFlag
}

func devCommand(sh *shell) *cobra.Command {
	var f devFlags
	cmd := &cobra.Command{
		Use:   "dev",
		Short: "Run a single-validator network for development",
		Long: "Runs a single-validator network in this terminal until Ctrl-C. Its data is kept in the\n" +
			"home for the next run. Connect on the loopback interface as user weir to database weir,\n" +
			"without a password. A network of an earlier protocol version is upgraded first.\n" +
			"With --memory the network is new each time, and nothing is kept when it stops.",
		Example: "  weir dev\n  weir dev --memory\n" +
			"  weir dev --home /tmp/try --fresh --pg 127.0.0.1:5433",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return startDev(sh, cmd, f) },
	}
	d := testnet.DefaultPorts()
	cmd.Flags().BoolVar(&f.fresh, "fresh", false, "delete the network in the home and start a new one")
	cmd.Flags().BoolVar(&f.memory, "memory", false, "keep all data in memory, with a temporary home")
	cmd.Flags().BoolVar(&f.wasm, "wasm", false, "vote to allow functions in WebAssembly")
	cmd.Flags().StringVar(&f.pg, "pg", loopback(d.PG), "address for PostgreSQL clients")
	cmd.Flags().StringVar(&f.http, "http", loopback(d.HTTP), "address of the HTTP API")
	f.origins.register(cmd)
	protocolFlag(cmd, &f.protocol)
	stopAtEOFFlag(cmd, &f.stopAtEOF)
	return cmd
}

func startDev(sh *shell, cmd *cobra.Command, f devFlags) error {
	if err := checkProtocol(f.protocol); err != nil {
		return err
	}
	if f.stopAtEOF {
		cmd.SetContext(untilEOF(cmd.Context(), sh))
	}
	if f.memory {
		return devInMemory(sh, cmd, f)
	}
	base, err := sh.homeDir()
	if err != nil {
		return err
	}
	home := filepath.Join(base, "dev")
	if f.fresh {
		if err := discardNetwork(home); err != nil {
			return err
		}
	}
	return runDev(sh, cmd, f, home)
}

// devInMemory runs a new network whose stores are in memory. Its keys, its configuration and the
// consensus log are files, so it has a temporary home, which is removed when the node stops.
func devInMemory(sh *shell, cmd *cobra.Command, f devFlags) (err error) {
	if f.fresh {
		return usagef("--memory always starts a new network and leaves the home alone: omit --fresh")
	}
	base, err := os.MkdirTemp("", "weir-memory-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(base)) }()
	return runDev(sh, cmd, f, filepath.Join(base, "dev"))
}

// runDev runs the network in home. If its ports for metrics or CometBFT turn out to be in use, it
// moves them, since the user has not chosen them.
func runDev(sh *shell, cmd *cobra.Command, f devFlags, home string) error {
	const attempts = 4
	for attempt := 1; ; attempt++ {
		err := runDevOnce(sh, cmd, f, home)
		// CometBFT does not wrap the error.
		inUse := err != nil && strings.Contains(err.Error(), syscall.EADDRINUSE.Error())
		if !inUse || attempt == attempts {
			return err
		}
		ports, moveErr := testnet.MoveInternalPorts(home)
		if moveErr != nil {
			return err
		}
		if !f.memory {
			fmt.Fprintf(sh.err, "ports:    one was in use; metrics are now at %d, CometBFT at %d and %d\n",
				ports.Metrics, ports.P2P, ports.RPC)
		} else if err := discardNetwork(home); err != nil { // its key may have signed lost blocks
			return err
		}
	}
}

// runDevOnce runs the network in home, and creates it first if necessary.
func runDevOnce(sh *shell, cmd *cobra.Command, f devFlags, home string) error {
	data := "the data stay in " + home
	if f.memory {
		data = "the data are in memory and will be lost"
	}
	pg, err := f.asked(cmd, "pg", f.pg)
	if err != nil {
		return err
	}
	http, err := f.asked(cmd, "http", f.http)
	if err != nil {
		return err
	}
	_, err = os.Stat(home)
	exists := err == nil
	ports, err := testnet.OpenSingle(testnet.Options{
		Dir: home, ChainID: "weir-dev", Homes: sh.parts.homes, Protocol: f.protocol,
	}, pg, http)
	if err != nil {
		return err
	}
	if exists {
		if err := upgradeDev(cmd.Context(), sh, home, f.protocol); err != nil {
			return err
		}
	} else if !f.memory {
		warnOfDraft(sh.err, cmp.Or(f.protocol, protocol.Newest))
	}
	fmt.Fprintf(sh.err, "connect:  psql -h 127.0.0.1 -p %d -U weir weir\n"+
		"or:       weir sql --home %s --node http://127.0.0.1:%d -c \"SELECT 1\"\n"+
		"look:     http://127.0.0.1:%d\n"+
		"stop:     Ctrl-C; %s\n", ports.PG, home, ports.HTTP, ports.HTTP, data)
	ctx, cancel := context.WithCancelCause(cmd.Context())
	defer cancel(nil)
	if f.wasm {
		go func() {
			if err := enableWasm(ctx, sh.err, "http://"+loopback(ports.HTTP), home); err != nil {
				cancel(err)
			}
		}()
	}
	err = sh.parts.run(ctx, home, runOptions{dev: true, adjust: f.adjust})
	if err := maintenance.Explain(home, err); err != nil {
		return err
	}
	if cmd.Context().Err() == nil {
		return context.Cause(ctx)
	}
	return nil
}

// upgradeDev upgrades the network in home if it is behind.
func upgradeDev(ctx context.Context, sh *shell, home string, requested uint32) error {
	net, err := testnet.Open(home)
	if err != nil {
		return err
	}
	net.Nodes[0].Home = home // it may have been moved or copied
	if behind, err := needsUpgrade(net, requested); err != nil || !behind {
		return err
	}
	return upgradeStopped(ctx, sh, net, requested)
}

// enableWasm votes for the parameter wasm with the owner's key in dir.
func enableWasm(ctx context.Context, errOut io.Writer, node, dir string) error {
	key, err := client.HomeKeys(dir).Load(sqlshell.OwnersKey)
	if err != nil {
		return err
	}
	if err := awaitNodes(ctx, []string{node}, protocol.First); err != nil {
		return err
	}
	c, err := client.New(node)
	if err != nil {
		return err
	}
	defer c.Close()
	signer, err := c.NewSigner(ctx, key, "weir")
	if err == nil {
		_, err = signer.Exec(ctx, "CALL propose('ALTER SYSTEM SET wasm = 1')")
	}
	if err == nil {
		fmt.Fprintln(errOut, "wasm:     functions in WebAssembly are enabled")
	}
	return err
}

// adjust applies the flags that override weir.toml for this run.
func (f devFlags) adjust(o *node.Options) {
	if f.memory {
		o.Backend = store.BackendMemory
	}
	o.Origins = append(o.Origins, f.origins...)
}

// discardNetwork removes a directory, but only one that holds a network.
func discardNetwork(dir string) error {
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	net, err := testnet.Open(dir)
	if err != nil {
		return err
	}
	return net.Remove()
}

// asked is the port of an address that was typed, 0 if none was.
func (f *devFlags) asked(cmd *cobra.Command, flag, addr string) (int, error) {
	if !cmd.Flags().Changed(flag) {
		return 0, nil
	}
	return portOf(addr)
}

// loopback is the address of a port on this machine.
func loopback(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }

// portOf reads the port of a loopback address: a network without passwords listens nowhere else.
func portOf(addr string) (int, error) {
	host, port, err := net.SplitHostPort(addr)
	if err != nil || host != "127.0.0.1" && host != "localhost" {
		return 0, usagef("%q is not a loopback address, such as 127.0.0.1:9347", addr)
	}
	n, err := strconv.Atoi(port)
	if err != nil || n < 1 || n > 65535 {
		return 0, usagef("%q has no port from 1 to 65535", addr)
	}
	return n, nil
}
