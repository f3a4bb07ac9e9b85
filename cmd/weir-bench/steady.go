package main

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"weir/internal/term"
	"weir/testnet/bench"
)

func (sh *shell) steadyCommand() *cobra.Command {
	var cfg bench.Config
	var views bool
	cmd := &cobra.Command{
		Use:   "steady",
		Short: "Measure whether a network sustains its throughput as its ledger grows",
		Long: "Starts a network of processes on this machine, sends rows for --duration, and reports\n" +
			"each tenth of that time. The network is removed at the end; until then it may use a lot\n" +
			"of space in the temporary directory.",
		Example: "  weir bench steady --duration 1m --repeat 3\n" +
			"  weir bench steady -n 1 --rows nexmark --rate 100000 --duration 1h --output json",
		Args: cobra.NoArgs,
	}
	nodes := loadFlags(cmd, &cfg)
	cmd.Flags().DurationVar(&cfg.Phase, "duration", 10*time.Minute, "how long rows are sent, up to 1h")
	cmd.Flags().BoolVar(&views, "views", false, "maintain three views over the rows")
	setRepeated(cmd, sh.printParts, func(ctx context.Context, _ int) ([]bench.Part, error) {
		weir, err := sh.validatorFor(cfg)
		if err != nil {
			return nil, err
		}
		bar := term.NewProgress(sh.Err, "tenths", bench.SteadyParts)
		defer bar.Finish()
		return bench.Local(ctx, *nodes, weir, cfg,
			func(ctx context.Context, cfg bench.Config) ([]bench.Part, error) {
				return bench.Steady(ctx, cfg, views, func() { bar.Add(1) })
			})
	})
	return cmd
}

// partLine is the JSON output for one tenth of the duration.
type partLine struct {
	bench.Part
	overRuns[bench.Part]
}

// steadyReport summarises all runs.
type steadyReport struct {
	Parts   []partLine   `json:"parts"`
	Machine bench.Figure `json:"machine"`
}

func (sh *shell) printParts(runs [][]bench.Part) error {
	lines := linesOf(runs, func(p *bench.Part) []*float64 {
		return []*float64{&p.Seconds, &p.PerSecond, &p.Micros, &p.P50, &p.Disk, &p.Memory}
	})
	all := steadyReport{Machine: bench.Machine()}
	for _, l := range lines {
		all.Parts = append(all.Parts, partLine{l.median, l})
	}
	return sh.Print(all, func() {
		writeLines(sh, []string{"until s", "rows/s", "us/row", "p50 ms", "disk GB", "memory MB"},
			[]bool{true, true, true, true, true, true}, lines, partCells)
		fmt.Fprintf(sh.Out, "\nTime, disk and memory are of one validator.\n%s\n", machine())
	})
}

func partCells(p bench.Part) []string {
	until := fmt.Sprintf("%.0f", p.Seconds)
	if p.Seconds < 10 { // whole seconds would not distinguish the tenths of a short run
		until = fmt.Sprintf("%.1f", p.Seconds)
	}
	return []string{
		until, fmt.Sprintf("%.0f", p.PerSecond), number(p.Micros),
		number(p.P50), number(p.Disk / 1e9), fmt.Sprintf("%.0f", p.Memory/1e6),
	}
}
