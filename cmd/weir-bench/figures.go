package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"weir/internal/term"
	"weir/testnet/bench"
)

// setBenchmark makes a command run measure and print its figures, followed by a description of the
// machine. It also adds --repeat.
func (sh *shell) setBenchmark(
	cmd *cobra.Command, measure func(context.Context) ([]bench.Figure, error),
) {
	print := func(runs [][]bench.Figure) error {
		figures := bench.MediansOf(runs)
		return sh.Print(figures, func() { sh.writeMedians(figures, len(runs) > 1) })
	}
	setRepeated(cmd, print, func(ctx context.Context, _ int) ([]bench.Figure, error) {
		stolen := bench.Stolen()
		figures, err := measure(ctx)
		return slices.Concat(figures, stolen(), []bench.Figure{bench.Machine()}), err
	})
}

func (sh *shell) writeMedians(figures []bench.Median, spread bool) {
	header, right := []string{"measure", "value", "unit"}, []bool{false, true}
	if spread {
		header, right = []string{"measure", "value", "least", "most", "unit"}, append(right, true, true)
	}
	rows := make([][]string, len(figures))
	for i, f := range figures {
		rows[i] = []string{f.Name, number(f.Value)}
		if spread {
			rows[i] = append(rows[i], number(f.Least), number(f.Most))
		}
		rows[i] = append(rows[i], f.Unit)
	}
	term.Table(sh.Out, header, rows, right)
}

// number formats x with two decimals if it is below 10, and with one otherwise.
func number(x float64) string {
	if x < 10 {
		return fmt.Sprintf("%.2f", x)
	}
	return fmt.Sprintf("%.1f", x)
}
