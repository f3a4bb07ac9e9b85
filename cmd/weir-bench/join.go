package main

import (
	"context"

	"github.com/spf13/cobra"

	"weir/internal/cli"
	"weir/testnet/bench"
)

// maxBenchMiB is the maximum of weir bench join --mib.
const maxBenchMiB = 1 << 20

func (sh *shell) joinCommand() *cobra.Command {
	var mib uint64
	cmd := &cobra.Command{
		Use:   "join",
		Short: "Measure state sync and restart of a node with much data",
		Long: "Starts a validator as a process on this machine, loads --mib of payload into a stream\n" +
			"with two views, and stops, kills and starts it again. Then a second process joins by\n" +
			"state sync. Figures are from the start of a process until it answers at the tip, with\n" +
			"an app hash that the other has too. All is removed at the end.",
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
		figures, err := bench.Join(ctx, bench.JoinConfig{
			Bytes: mib << 20, Weir: weir, Out: sh.Err,
		})
		return figures, err
	})
	cmd.Flags().Uint64Var(&mib, "mib", 1024, "payload in MiB")
	return cmd
}
