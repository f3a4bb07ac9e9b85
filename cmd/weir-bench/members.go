package main

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/testnet/bench"
)

func (sh *shell) membersCommand() *cobra.Command {
	cfg := bench.ChurnConfig{Out: sh.Err}
	cmd := &cobra.Command{
		Use:   "members",
		Short: "Measure a network whose validators change while rows are written",
		Long: "Starts validator processes on this machine and writes rows continuously. In successive\n" +
			"epochs one validator joins, one leaves and one replaces its key; another falls silent,\n" +
			"is jailed and returns, which takes ten minutes. The benchmark fails if nodes disagree,\n" +
			"an acknowledged row is lost, or no block is committed for a minute. Everything is\n" +
			"removed at the end.",
		Example: "  weir bench members\n  weir bench members --short --repeat 3 --output json",
		Args:    cobra.NoArgs,
	}
	cmd.PreRunE = func(*cobra.Command, []string) error { return cli.Usage(cfg.Check()) }
	setRepeated(cmd, sh.printChurn, func(ctx context.Context, _ int) (*bench.ChurnResult, error) {
		var err error
		if cfg.Weir, err = sh.weirBinary(); err != nil {
			return nil, err
		}
		return bench.Churn(ctx, cfg)
	})
	cmd.Flags().IntVar(&cfg.Validators, "validators", bench.MaxValidators,
		fmt.Sprintf("initial number of validators, at least %d", bench.MinValidators))
	cmd.Flags().DurationVar(&cfg.Epoch, "epoch", 10*time.Second, "time between two elections")
	cmd.Flags().Float64Var(&cfg.Rate, "rate", 2, "MB of rows to write per second")
	cmd.Flags().BoolVar(&cfg.Short, "short", false,
		"one change of each kind, without the return of the jailed validator")
	return cmd
}

// phaseLine is the JSON output for one phase.
type phaseLine struct {
	bench.Phase
	overRuns[bench.Phase]
}

// churnReport summarises all runs. Arrivals, Rows and Blocks are totals over the runs.
type churnReport struct {
	Phases   []phaseLine     `json:"phases"`
	Arrivals []bench.Arrival `json:"arrivals"`
	Rows     int             `json:"rows"`
	Blocks   int             `json:"blocks"`
	Machine  bench.Figure    `json:"machine"`
}

func (sh *shell) printChurn(runs []*bench.ChurnResult) error {
	all, phases := churnReport{Machine: bench.Machine()}, make([][]bench.Phase, len(runs))
	for i, res := range runs {
		phases[i], all.Rows, all.Blocks = res.Phases, all.Rows+res.Rows, all.Blocks+res.Blocks
		for k, a := range res.Arrivals { // every run has the same kinds in the same order
			if i == 0 {
				all.Arrivals = append(all.Arrivals, bench.Arrival{Name: a.Name})
			}
			all.Arrivals[k].Seconds = append(all.Arrivals[k].Seconds, a.Seconds...)
		}
	}
	lines := linesOf(phases, func(p *bench.Phase) []*float64 {
		return []*float64{&p.Seconds, &p.Blocks, &p.Written, &p.Inserts, &p.P50, &p.P99, &p.Pause}
	})
	for _, l := range lines {
		all.Phases = append(all.Phases, phaseLine{l.median, l})
	}
	return sh.Print(all, func() {
		writeLines(sh, []string{
			"while", "time", "blocks/s", "MB/s", "inserts/s", "p50", "p99", "longest pause",
		}, []bool{false, true, true, true, true, true, true, true}, lines, phaseCells)
		fmt.Fprintln(sh.Out)
		for _, a := range all.Arrivals {
			fmt.Fprintf(sh.Out, "from ready to the first signature, %s: %s\n", a.Name, times(a.Seconds))
		}
		fmt.Fprintf(sh.Out, "%d rows were acknowledged, and all are there; %d blocks, the same on all "+
			"nodes\n%s\n", all.Rows, all.Blocks, machine())
	})
}

func phaseCells(p bench.Phase) []string {
	return []string{
		p.Name, fmt.Sprintf("%.0f s", p.Seconds), fmt.Sprintf("%.1f", p.Blocks),
		fmt.Sprintf("%.1f", p.Written), fmt.Sprintf("%.0f", p.Inserts),
		fmt.Sprintf("%.0f ms", p.P50), fmt.Sprintf("%.0f ms", p.P99), fmt.Sprintf("%.0f ms", p.Pause),
	}
}

// times formats the median and the range of some durations.
func times(seconds []float64) string {
	if len(seconds) == 1 {
		return fmt.Sprintf("%.1f s (once)", seconds[0])
	}
	each := make([][]bench.Figure, len(seconds))
	for i, s := range seconds {
		each[i] = []bench.Figure{{Value: s}}
	}
	m := bench.MediansOf(each)[0]
	return fmt.Sprintf("median %.1f s (%.1f to %.1f s, %d times)", m.Value, m.Least, m.Most, len(each))
}
