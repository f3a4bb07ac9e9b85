package main

import (
	"context"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/internal/term"
	"weir/testnet/bench"
)

func (sh *shell) feedCommand() *cobra.Command {
	cfg := bench.ChangefeedConfig{}
	cmd := &cobra.Command{
		Use:   "feed",
		Short: "Measure changefeeds: throughput, memory per subscriber, effect on blocks",
		Long: "Follows a view with --keys rows, of which each block changes --batch, without\n" +
			"consensus or network connections. The store is temporary. Changes per second are for one\n" +
			"core.",
		Example: "  weir bench feed\n  weir bench feed --keys 1000000 --batch 5000",
		Args:    cobra.NoArgs,
	}
	sh.setBenchmark(cmd, func(ctx context.Context) ([]bench.Figure, error) {
		if err := cfg.Check(); err != nil {
			return nil, cli.Usage(err)
		}
		bar := term.NewProgress(sh.Err, "changes", uint64(cfg.Keys+246*cfg.Batch))
		cfg.Progress = func(n int) { bar.Add(uint64(n)) }
		defer bar.Finish()
		return bench.Changefeeds(ctx, cfg)
	})
	cmd.Flags().StringVar(&cfg.Dir, "dir", "",
		"directory of the temporary store (default: the system's)")
	cmd.Flags().IntVar(&cfg.Keys, "keys", 100_000, "rows of the view")
	cmd.Flags().IntVar(&cfg.Batch, "batch", 1000, "rows that each block changes")
	return cmd
}
