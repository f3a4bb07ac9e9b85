package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"syscall"

	"github.com/spf13/cobra"

	"weir/consensus"
	"weir/node/maintenance"
	"weir/node/setup"
	"weir/testnet"
)

func startCommand(sh *shell) *cobra.Command {
	var stopAtEOF, emulateLinks bool
	cmd := &cobra.Command{
		Use:   "start",
		Short: "Run the node of a home until it is stopped",
		Long: "Runs the node whose configuration, keys and data are in --home. It shuts down\n" +
			"cleanly on SIGINT or SIGTERM. If it is killed, it recovers at the next start.",
		Example: "  weir start --home /srv/weir",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			home, err := sh.homeDir()
			if err != nil {
				return err
			}
			if consensus.Prepared(home) {
				return fmt.Errorf("%s has no network yet: found one with weir found, or join one with "+
					"weir join", home)
			}
			if emulateLinks {
				proxy, err := testnet.ServeLink(home)
				if err != nil {
					return err
				}
				defer proxy.Close()
			}
			ctx := cmd.Context()
			if stopAtEOF {
				ctx = untilEOF(ctx, sh)
			}
			return maintenance.Explain(home, runOnSharedMachine(ctx, sh, home))
		},
	}
	stopAtEOFFlag(cmd, &stopAtEOF)
	cmd.Flags().BoolVar(&emulateLinks, "emulate-links", false, "delay the peers of a local network")
	_ = cmd.Flags().MarkHidden("emulate-links") // only weir testnet passes it
	return cmd
}

// stopAtEOFFlag adds the hidden flag with which a program ties a node's life to its own.
func stopAtEOFFlag(cmd *cobra.Command, to *bool) {
	cmd.Flags().BoolVar(to, "stop-at-eof", false, "stop when standard input ends")
	_ = cmd.Flags().MarkHidden("stop-at-eof") // the flag exists
}

// untilEOF returns a context that is cancelled when standard input ends.
func untilEOF(ctx context.Context, sh *shell) context.Context {
	ctx, stop := context.WithCancel(ctx)
	go func() {
		_, _ = io.Copy(io.Discard, sh.in) // whatever ends it, the starter is gone
		stop()
	}()
	return ctx
}

// runOnSharedMachine runs a node. If this is its first start and another member on this machine has
// taken the default ports, the node moves to others. That is decided here rather than when the home
// is created, because homes are often edited or copied elsewhere before they run.
func runOnSharedMachine(ctx context.Context, sh *shell, home string) (err error) {
	slot := setup.SharedMachineSlot(home)
	if slot == 0 {
		return sh.parts.run(ctx, home, runOptions{})
	}
	const attempts = 4 // nodes that start together race for the ports
	for range attempts {
		to, moveErr := setup.MoveClientPorts(home, slot)
		if moveErr != nil {
			return moveErr
		}
		if to != nil {
			fmt.Fprintf(sh.err, "The default ports are in use, so weir.toml now has pg = %q, http = %q "+
				"and metrics = %q.\n", to.PG, to.HTTP, to.Metrics)
		}
		if err = sh.parts.run(ctx, home, runOptions{}); !errors.Is(err, syscall.EADDRINUSE) {
			break
		}
	}
	return err
}
