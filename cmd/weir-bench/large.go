package main

import (
	"context"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/internal/term"
	"weir/node/home"
	"weir/testnet/bench"
)

func (sh *shell) largeCommand() *cobra.Command {
	cfg := bench.LargeConfig{Each: home.Each}
	cmd := &cobra.Command{
		Use:   "large-state",
		Short: "Measure a view whose state is larger than its memory",
		Long: "Fills the state of a join to --times the memory limit --state-mib. It then sends 20\n" +
			"blocks per second with recent keys, with keys that read old state and with keys that\n" +
			"write to old state, and restarts. A baseline with all state in memory executes the same\n" +
			"blocks. Times cover execution only, without consensus. The stores are temporary; each\n" +
			"needs twice the size of the state.",
		Example: "  weir bench large-state\n" +
			"  weir bench large-state --state-mib 1024 --times 30 --start --uncached --dir /mnt/fast",
		Args: cobra.NoArgs,
	}
	sh.setBenchmark(cmd, func(ctx context.Context) ([]bench.Figure, error) {
		if err := cfg.Check(); err != nil {
			return nil, cli.Usage(err)
		}
		bar := term.NewProgress(sh.Err, "rows", uint64(cfg.Rows()))
		cfg.Progress = func(rows int) { bar.Add(uint64(rows)) }
		defer bar.Finish()
		return bench.LargeState(ctx, cfg)
	})
	f := cmd.Flags()
	f.StringVar(&cfg.Dir, "dir", "", "directory of the temporary stores (default: the system's)")
	f.IntVar(&cfg.StateMiB, "state-mib", 16, "memory for the state of views in MiB")
	f.IntVar(&cfg.Times, "times", 20, "size of the state, as a multiple of --state-mib")
	f.IntVar(&cfg.Rate, "rate", 1000, "events per second")
	f.IntVar(&cfg.Blocks, "blocks", 600, "blocks to measure for each kind of keys")
	f.IntVar(&cfg.Checkpoint, "checkpoint", 500, "maximum number of blocks between checkpoints")
	f.BoolVar(&cfg.Alone, "alone", false, "skip the baseline, which needs memory for all state")
	f.BoolVar(&cfg.Start, "start", false, "only fill the state and measure a start; implies --alone")
	f.BoolVar(&cfg.Uncached, "uncached", false,
		"drop the files from the operating system's page cache before the restart")
	return cmd
}
