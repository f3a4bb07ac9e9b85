package main

import (
	"context"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/testnet/bench"
)

func (sh *shell) engineCommand() *cobra.Command {
	var events int
	cmd := &cobra.Command{
		Use:     "engine",
		Short:   "Measure the stream engine on one core, without consensus or disk",
		Example: "  weir bench engine --events 1000000 --output json",
		Args:    cobra.NoArgs,
	}
	sh.setBenchmark(cmd, func(context.Context) ([]bench.Figure, error) {
		if events < 1 {
			return nil, cli.Usagef("--events must be at least 1")
		}
		return bench.Engine(events), nil
	})
	cmd.Flags().IntVar(&events, "events", 1_000_000, "events per query")
	return cmd
}
