package main

import (
	"context"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/internal/term"
	"weir/node/home"
	"weir/testnet/bench"
	"weir/testnet/statebench"
)

func (sh *shell) stateCommand() *cobra.Command {
	cfg := statebench.Config{Each: home.Each}
	cmd := &cobra.Command{
		Use:   "state",
		Short: "Measure the ledger: changes, checkpoints, proofs, restart",
		Long: "Loads a relation of --keys entries into a ledger on disk, and applies blocks of sorted\n" +
			"net changes, half of them to existing keys, with periodic checkpoints that include\n" +
			"operator state. It then creates and verifies proofs, and reopens the store. The store is\n" +
			"temporary.",
		Example: "  weir bench state\n" +
			"  weir bench state --keys 10000000 --blocks 200\n" +
			"  weir bench state --operator-entries 10000000 --dir /mnt/fast --output json",
		Args: cobra.NoArgs,
	}
	sh.setBenchmark(cmd, func(ctx context.Context) ([]bench.Figure, error) {
		if err := cfg.Check(); err != nil {
			return nil, cli.Usage(err)
		}
		bar := term.NewProgress(sh.Err, "changes", uint64(cfg.Keys+cfg.Blocks*cfg.Batch))
		cfg.Progress = func(changes int) { bar.Add(uint64(changes)) }
		defer bar.Finish()
		return statebench.State(ctx, cfg)
	})
	cmd.Flags().StringVar(&cfg.Dir, "dir", "",
		"directory of the temporary store (default: the system's)")
	cmd.Flags().IntVar(&cfg.Keys, "keys", 1_000_000, "entries of the relation")
	cmd.Flags().IntVar(&cfg.Batch, "batch", 10_000, "changes in each block")
	cmd.Flags().IntVar(&cfg.Blocks, "blocks", 100, "blocks to measure")
	cmd.Flags().IntVar(&cfg.Checkpoint, "checkpoint", 50, "blocks between two checkpoints")
	cmd.Flags().IntVar(&cfg.CacheMiB, "cache", 1024, "memory for stored pages in MiB")
	cmd.Flags().IntVar(&cfg.OperatorEntries, "operator-entries", 1_000_000,
		"entries of operator state (0: none)")
	return cmd
}
