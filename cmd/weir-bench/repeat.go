package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/internal/term"
	"weir/testnet/bench"
)

// setRepeated adds --repeat to a command, and makes it print the results of that many runs.
func setRepeated[T any](
	cmd *cobra.Command, print func([]T) error, measure func(ctx context.Context, run int) (T, error),
) {
	repeat := cmd.Flags().Int("repeat", 1,
		"number of runs; the median, minimum and maximum are reported")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		ctx := cmd.Context()
		runs, err := repeated(ctx, *repeat, func(run int) (T, error) { return measure(ctx, run) })
		if err != nil {
			return err
		}
		return print(runs)
	}
}

// repeated calls measure repeat times and returns the results.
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

// overRuns summarises one table line over several runs. Each figure is aggregated separately, so
// the fields of one T may come from different runs. In JSON, the medians are siblings of these
// fields.
type overRuns[T any] struct {
	median T
	Runs   int `json:"runs"`
	Least  T   `json:"least_of_runs"`
	Most   T   `json:"most_of_runs"`
}

// linesOf aggregates runs that have the same lines in the same order. figures returns the measured
// fields of a line; the other fields are taken from the first run.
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

// writeLines prints a table whose first column names each line. With several runs, the minimum and
// maximum are printed below each median, because extra columns would not fit a terminal.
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

// machine describes the machine on which the benchmark runs.
func machine() string {
	m := bench.Machine()
	return fmt.Sprintf("%.0f %s", m.Value, m.Unit)
}
