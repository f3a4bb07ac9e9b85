package main

import (
	"context"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/node/home"
	"weir/testnet/bench"
)

func (sh *shell) engineCommand() *cobra.Command {
	var events int
	cfg := bench.CoresConfig{Each: home.Each}
	cmd := &cobra.Command{
		Use:   "engine",
		Short: "Measure the stream engine on one core, or how blocks scale with cores",
		Long: "Measures the stream engine on one core, without consensus or disk.\n\n" +
			"With --cores, it instead executes the blocks of one validator, with trees and\n" +
			"checkpoints, on one core and on that many in turn. It reports the ratio, the time of each\n" +
			"stage, the serial share and the computed speed-up on more cores. The workloads are\n" +
			"Nexmark queries such as q16, all (the 23 views, with a fifth of the events), and table\n" +
			"(as many rows as events, and blocks of 10,000 scattered changes).",
		Example: "  weir bench engine --events 1000000 --output json\n  weir bench engine --cores 2",
		Args:    cobra.NoArgs,
	}
	sh.setBenchmark(cmd, func(ctx context.Context) ([]bench.Figure, error) {
		if events < 1 {
			return nil, cli.Usagef("--events must be at least 1")
		}
		if cfg.Events = events; cfg.Cores == 0 {
			return bench.Engine(events), nil
		}
		if err := cfg.Check(); err != nil {
			return nil, cli.Usage(err)
		}
		return bench.Cores(ctx, cfg)
	})
	cmd.Flags().IntVar(&events, "events", 1_000_000, "events per query")
	cmd.Flags().IntVar(&cfg.Cores, "cores", 0, "compare whole blocks on this many cores with one core")
	cmd.Flags().StringSliceVar(&cfg.Workloads, "workloads", []string{"q16", "all", "table"},
		"workloads of --cores")
	return cmd
}
