package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/internal/term"
	"weir/node/maintenance"
)

func diffStateCommand(sh *shell) *cobra.Command {
	heights, most := "", 1
	cmd := &cobra.Command{
		Use:   "diff-state HOME [HOME]",
		Short: "Print the first row in which two ledgers differ",
		Long: "Compares the ledgers of two homes, or one ledger at two heights, and prints the first\n" +
			"row that differs in each table, view and stream. Without --height it compares them at\n" +
			"the last checkpoint of the home that is behind. Exit status 0 means no difference.\n" +
			runningNodeHelp,
		Example: "  weir diff-state /srv/weir /srv/other\n" +
			"  weir diff-state /srv/weir /srv/other --height 1200\n" +
			"  weir diff-state /srv/weir --height 1200,1250",
		Args: cobra.RangeArgs(1, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			a, b, err := parseHeights(heights)
			if err != nil {
				return err
			}
			if most < 1 {
				return usagef("--most must be at least 1")
			}
			if len(args) == 1 && a == b {
				return usagef("to compare a home with itself, give two heights: --height A,B")
			}
			var dirs []string
			for _, arg := range args {
				dir, err := filepath.Abs(arg)
				if err != nil {
					return err
				}
				dirs = append(dirs, dir)
			}
			return beside(cmd.Context(), sh.err, dirs[0], func(first string) error {
				if len(dirs) == 1 || dirs[0] == dirs[1] {
					return runDiffState(cmd.Context(), sh, first, first, a, b, most)
				}
				return beside(cmd.Context(), sh.err, dirs[1], func(second string) error {
					return runDiffState(cmd.Context(), sh, first, second, a, b, most)
				})
			})
		},
	}
	cmd.Flags().StringVar(&heights, "height", "", "height to compare at, or one for each side")
	cmd.Flags().IntVar(&most, "most", most, "maximum number of differing rows to print per relation")
	return cmd
}

func runDiffState(
	ctx context.Context, sh *shell, first, second string, a, b uint64, most int,
) error {
	r, err := maintenance.Differ(ctx, first, second, a, b, most)
	if err != nil {
		return err
	}
	if err := sh.print(r, func() { printDiff(sh.out, r) }); err != nil {
		return err
	}
	if r.AppHashA != r.AppHashB {
		return cli.Silent(errors.New("the ledgers differ"))
	}
	return nil
}

// parseHeights reads one height for both sides, or one for each.
func parseHeights(text string) (a, b uint64, err error) {
	if text == "" {
		return 0, 0, nil
	}
	first, second, two := strings.Cut(text, ",")
	if !two {
		second = first
	}
	a, err1 := strconv.ParseUint(first, 10, 63)
	b, err2 := strconv.ParseUint(second, 10, 63)
	if err1 != nil || err2 != nil || a == 0 || b == 0 {
		return 0, 0, usagef("--height must be HEIGHT or HEIGHT,HEIGHT, not %q", text)
	}
	return a, b, nil
}

func printDiff(out io.Writer, r *maintenance.DiffReport) {
	fmt.Fprintf(out, "A: height %d, app hash %s\nB: height %d, app hash %s\n", r.HeightA,
		r.AppHashA, r.HeightB, r.AppHashB)
	if r.AppHashA == r.AppHashB {
		fmt.Fprintln(out, "equal")
	}
	for _, d := range r.Differences {
		fmt.Fprintf(out, "%s", term.Printable(d.Unit))
		if d.Key != "" {
			fmt.Fprintf(out, ", key %s", d.Key)
		}
		if d.Note != "" {
			fmt.Fprintf(out, ": %s", d.Note)
		}
		fmt.Fprintln(out)
		if d.A == nil && d.B == nil {
			continue
		}
		for _, side := range []struct {
			name string
			text *string
		}{{"A", d.A}, {"B", d.B}} {
			text := "nothing"
			if side.text != nil {
				text = term.Printable(*side.text)
			}
			fmt.Fprintf(out, "  %s: %s\n", side.name, text)
		}
	}
}
