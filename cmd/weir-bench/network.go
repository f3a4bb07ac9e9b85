package main

import (
	"context"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"weir/client"
	"weir/cmd/internal/cli"
	"weir/consensus"
	"weir/testnet/bench"
)

func (sh *shell) networkCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "network",
		Short: "Measure commit latency and throughput of a network of -n validators",
		Long: "Starts a network of processes on this machine, measures it idle, at light load and at\n" +
			"full load, and removes it. The validators have the consensus settings of weir found, and\n" +
			"can be connected by emulated links.",
		Example: "  weir bench network -n 4 --duration 10s\n" +
			"  weir bench network --rows nexmark --rtt 80ms --down 1 --repeat 3 --output json\n" +
			"  weir bench network --rtt 80ms --bandwidth 100 --plot latency.svg",
		Args: cobra.NoArgs,
	}
	var cfg bench.Config
	nodes := loadFlags(cmd, &cfg)
	cmd.Flags().DurationVar(&cfg.Phase, "duration", 5*time.Second, "duration of each phase")
	plot := cmd.Flags().String("plot", "",
		"measure latency against load instead, and plot it to this .svg, .png or .pdf file")
	allViews := cmd.Flags().Bool("all-views", false,
		"measure the throughput with all 23 Nexmark queries as views instead")
	idle := cmd.Flags().Bool("idle", false,
		"measure disk use without clients instead: 90s awake, then --duration asleep")
	cmd.MarkFlagsMutuallyExclusive("plot", "all-views", "idle")
	sh.setBenchmark(cmd, func(ctx context.Context) ([]bench.Figure, error) {
		measure := bench.Network
		switch {
		case *idle:
			measure = bench.Idle
		case *allViews:
			measure = bench.AllViews
		case slices.Contains([]string{".svg", ".png", ".pdf"}, filepath.Ext(*plot)):
			measure = func(ctx context.Context, cfg bench.Config) ([]bench.Figure, error) {
				return bench.Curve(ctx, cfg, *plot)
			}
		case *plot != "":
			return nil, cli.Usagef("--plot must name a .svg, .png or .pdf file")
		}
		weir, err := sh.validatorFor(cfg)
		if err != nil {
			return nil, err
		}
		return bench.Local(ctx, *nodes, weir, cfg, measure)
	})
	return cmd
}

// loadFlags adds the flags that configure the network and its workload.
func loadFlags(cmd *cobra.Command, cfg *bench.Config) (nodes *int) {
	f := cmd.Flags()
	f.IntVar(&cfg.Writers, "writers", 4, "concurrent writers at full load, 1 to 64")
	f.IntVar(&cfg.Batch, "batch", 1000, "rows in a batch at full load, 1 to 8192")
	f.StringVar(&cfg.Rows, "rows", "small",
		"workload: small for small rows, or nexmark for Nexmark bids")
	f.IntVar(&cfg.Rate, "rate", 0, "total rows per second (0: as many as the network accepts)")
	f.Uint64Var(&cfg.BlockBytes, "block-bytes", 0, "the network's block_bytes (0: its default)")
	f.IntVar(&cfg.InFlight, "in-flight", client.DefaultInFlight, "uncommitted batches of each writer")
	f.IntVar(&cfg.Down, "down", 0, "validators that are killed before the measurement")
	cfg.Deployment.Profile = consensus.Production
	cfg.Deployment.AddFlags(f)
	return f.IntP("nodes", "n", 4, "validators, 1 to 32")
}

// validatorFor validates cfg and returns the path of the weir binary.
func (sh *shell) validatorFor(cfg bench.Config) (string, error) {
	if err := cfg.Check(); err != nil {
		return "", cli.Usage(err)
	}
	return sh.weirBinary()
}
