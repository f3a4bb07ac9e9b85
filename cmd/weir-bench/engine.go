package main

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"weir/internal/cli"
	"weir/internal/term"
	"weir/testnet/bench"
)

func (sh *shell) engineCommand() *cobra.Command {
	var events int
	cmd := &cobra.Command{
		Use:     "engine",
		Short:   "Measure the stream engine on one core, without consensus or disk",
		Example: "  weir bench engine --events 1000000 --output json",
		Args:    cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			if events < 1 {
				return cli.Usagef("--events must be at least 1")
			}
			return sh.printFigures(bench.Engine(events))
		},
	}
	cmd.Flags().IntVar(&events, "events", 1_000_000, "events per query")
	return cmd
}

// networkFlags are the flags of weir bench network.
type networkFlags struct {
	rows     string
	repeat   int
	nodes    int
	duration time.Duration
	writers  int
	batch    int
}

func (sh *shell) networkCommand() *cobra.Command {
	var f networkFlags
	cmd := &cobra.Command{
		Use:   "network",
		Short: "Measure commit latency and throughput of a network of -n validators",
		Long: "Starts a network of processes on this machine, measures it idle, at light load and at\n" +
			"full load, and removes it.",
		Example: "  weir bench network -n 4 --duration 10s\n" +
			"  weir bench network --rows nexmark --repeat 3 --output json",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return sh.network(cmd.Context(), f) },
	}
	cmd.Flags().IntVarP(&f.nodes, "nodes", "n", 4, "validators, 1 to 32")
	cmd.Flags().DurationVar(&f.duration, "duration", 5*time.Second,
		"duration of each of the four phases")
	cmd.Flags().IntVar(&f.writers, "writers", 4, "concurrent writers at full load, 1 to 64")
	cmd.Flags().IntVar(&f.batch, "batch", 1000, "rows in a batch at full load, 1 to 8192")
	cmd.Flags().StringVar(&f.rows, "rows", "small", "what is sent: small rows, or bids of nexmark")
	cmd.Flags().IntVar(&f.repeat, "repeat", 1, "runs, each on a new network; the median is reported")
	return cmd
}

func (sh *shell) network(ctx context.Context, f networkFlags) error {
	cfg := bench.Config{Phase: f.duration, Writers: f.writers, Batch: f.batch, Rows: f.rows}
	if err := cfg.Check(); err != nil {
		return cli.Usage(err)
	}
	if f.repeat < 1 {
		return cli.Usagef("--repeat must be at least 1")
	}
	weir, err := sh.validator()
	if err != nil {
		return err
	}
	runs := make([][]bench.Figure, f.repeat)
	for i := range runs {
		if runs[i], err = bench.Local(ctx, f.nodes, weir, cfg); err != nil {
			return err
		}
		runs[i] = append(runs[i], bench.Machine())
	}
	figures := bench.MediansOf(runs)
	return sh.Print(figures, func() {
		rows := make([][]string, len(figures))
		for i, f := range figures {
			rows[i] = []string{
				f.Name, fmt.Sprintf("%.1f", f.Value), fmt.Sprintf("%.1f", f.Least),
				fmt.Sprintf("%.1f", f.Most), f.Unit,
			}
		}
		term.Table(sh.Out, []string{"measure", "value", "least", "most", "unit"}, rows,
			[]bool{false, true, true, true})
	})
}

// printFigures writes measurements as a table or JSON.
func (sh *shell) printFigures(figures []bench.Figure) error {
	return sh.Print(figures, func() {
		rows := make([][]string, len(figures))
		for i, f := range figures {
			rows[i] = []string{f.Name, fmt.Sprintf("%.1f", f.Value), f.Unit}
		}
		term.Table(sh.Out, []string{"measure", "value", "unit"}, rows, []bool{false, true})
	})
}
