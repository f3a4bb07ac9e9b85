package main

import (
	"context"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/testnet/bench"
)

// maxBenchMiB is the maximum of weir bench join --mib.
const maxBenchMiB = 1 << 20

func (sh *shell) joinCommand() *cobra.Command {
	var mib uint64
	cmd := &cobra.Command{
		Use:   "join",
		Short: "Measure state sync and restart of a node with a large state",
		Long: "Starts a validator process on this machine, loads --mib of payload into a stream with\n" +
			"two views, and then stops, kills and restarts it. A second process then joins by state\n" +
			"sync. Times run from the start of a process until it serves the latest block with a\n" +
			"matching app hash. Everything is removed at the end.",
		Example: "  weir bench join --mib 512\n  weir bench join --output json",
		Args:    cobra.NoArgs,
	}
	sh.setBenchmark(cmd, func(ctx context.Context) ([]bench.Figure, error) {
		if mib < 1 || mib > maxBenchMiB {
			return nil, cli.Usagef("--mib is %d, but must be 1 to %d", mib, maxBenchMiB)
		}
		weir, err := sh.weirBinary()
		if err != nil {
			return nil, err
		}
		return bench.Join(ctx, bench.JoinConfig{Bytes: mib << 20, Weir: weir, Out: sh.Err})
	})
	cmd.Flags().Uint64Var(&mib, "mib", 1024, "payload in MiB")
	return cmd
}
