package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"weir/internal/cli"
	"weir/internal/term"
	"weir/testnet/bench"
)

// repeatFlag gives a command --repeat.
func repeatFlag(cmd *cobra.Command) *int {
	return cmd.Flags().Int("repeat", 1, "runs; their median is reported, the least and the most")
}

// repeated measures as often as --repeat says.
func repeated[T any](ctx context.Context, repeat int, measure func(run int) (T, error)) (
	[]T, error,
) {
	if repeat < 1 {
		return nil, cli.Usagef("--repeat must be at least 1")
	}
	var runs []T
	for run := range repeat {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		got, err := measure(run)
		if err != nil {
			return nil, err
		}
		runs = append(runs, got)
	}
	return runs, nil
}

// overRuns is a line of a table that several runs have given. Each figure is summed up on its own,
// so those of one T may come from different runs. JSON has the medians beside these fields.
type overRuns[T any] struct {
	median T
	Runs   int `json:"runs"`
	Least  T   `json:"least_of_runs"`
	Most   T   `json:"most_of_runs"`
}

// linesOf sums up runs that have the same lines in the same order. figures names what is measured
// in a line; the rest of it is taken from the first run.
func linesOf[T any](runs [][]T, figures func(*T) []*float64) []overRuns[T] {
	lines := make([]overRuns[T], len(runs[0]))
	for i, first := range runs[0] {
		values := make([][]bench.Figure, len(runs))
		for r := range runs {
			for _, v := range figures(&runs[r][i]) {
				values[r] = append(values[r], bench.Figure{Value: *v})
			}
		}
		l := overRuns[T]{median: first, Runs: len(runs), Least: first, Most: first}
		median, least, most := figures(&l.median), figures(&l.Least), figures(&l.Most)
		for k, m := range bench.MediansOf(values) {
			*median[k], *least[k], *most[k] = m.Value, m.Least, m.Most
		}
		lines[i] = l
	}
	return lines
}

// writeLines prints a table whose first cell names each line. Of several runs, the least and the
// most stand below each median: beside it they would not fit a terminal.
func writeLines[T any](
	sh *shell, header []string, right []bool, lines []overRuns[T], cells func(T) []string,
) {
	var rows [][]string
	runs := 1
	for _, l := range lines {
		median := cells(l.median)
		if runs = l.Runs; runs == 1 {
			rows = append(rows, median)
			continue
		}
		rows = append(rows, slices.Insert(median, 1, "median"),
			append([]string{"", "least"}, cells(l.Least)[1:]...),
			append([]string{"", "most"}, cells(l.Most)[1:]...))
	}
	if runs > 1 {
		header = slices.Insert(header, 1, fmt.Sprintf("of %d runs", runs))
		right = slices.Insert(right, 1, false)
	}
	term.Table(sh.Out, header, rows, right)
}

// machine says in words on what figures were measured.
func machine() string {
	m := bench.Machine()
	return fmt.Sprintf("%.0f %s", m.Value, m.Unit)
}
