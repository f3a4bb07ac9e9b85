package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/testnet/bench"
)

func (sh *shell) lightCommand() *cobra.Command {
	cfg := bench.LightConfig{Out: sh.Err}
	cmd := &cobra.Command{
		Use:   "light",
		Short: "Measure light nodes: first answer, key lookups, dashboard panels, replicas",
		Long: "Starts a validator process with a table of --rows rows and, --runs times, a weir light\n" +
			"process, which it queries over the PostgreSQL protocol. A panel is a query for 100 rows\n" +
			"that is repeated every second, after one of those rows has changed; the figure is the\n" +
			"amount of data that the light node fetches for all panels. Everything is removed at the\n" +
			"end. Each run of --repeat starts again with a new validator.",
		Example: "  weir bench light --panels 10\n  weir bench light --runs 3 --repeat 3 --output json",
		Args:    cobra.NoArgs,
	}
	cmd.PreRunE = func(*cobra.Command, []string) error { return cli.Usage(cfg.Check()) }
	setRepeated(cmd, sh.printSpreads, func(ctx context.Context, _ int) (_ []bench.Spread, err error) {
		if cfg.Weir, err = sh.weirBinary(); err != nil {
			return nil, err
		}
		return bench.Light(ctx, cfg)
	})
	cmd.Flags().IntVar(&cfg.Rows, "rows", 100_000, "rows of the table")
	cmd.Flags().IntVar(&cfg.Panels, "panels", 10, "panels, 1 to 100")
	cmd.Flags().IntVar(&cfg.Runs, "runs", 10, "number of light nodes to measure in sequence")
	return cmd
}

// spreadLine is the JSON output for one light node metric. Its sample count is per run.
type spreadLine struct {
	bench.Spread
	overRuns[bench.Spread]
	Machine string `json:"machine"`
}

func (sh *shell) printSpreads(runs [][]bench.Spread) error {
	lines := linesOf(runs, func(s *bench.Spread) []*float64 {
		return []*float64{&s.Least, &s.P50, &s.P99}
	})
	all, on := make([]spreadLine, len(lines)), machine()
	for i, l := range lines {
		all[i] = spreadLine{l.median, l, on}
	}
	return sh.Print(all, func() {
		writeLines(sh, []string{"measure", "least", "p50", "p99", "unit", "samples"},
			[]bool{false, true, true, true, false, true}, lines, spreadCells)
		fmt.Fprintf(sh.Out, "\n%s\n", on)
	})
}

func spreadCells(s bench.Spread) []string {
	return []string{
		s.Name, fmt.Sprintf("%.1f", s.Least), fmt.Sprintf("%.1f", s.P50), fmt.Sprintf("%.1f", s.P99),
		s.Unit, fmt.Sprint(s.Samples),
	}
}
