package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/internal/term"
	"weir/testnet/bench"
	"weir/testnet/wide"
)

func (sh *shell) wideCommand() *cobra.Command {
	var cfg wide.Config
	var postgres, only, driver string
	var private bool
	cmd := &cobra.Command{
		Use:   "wide",
		Short: "Time many ordinary workloads, and compare them with PostgreSQL",
		Long: "Runs queries, writes and commands on one temporary validator, each at a usual size and\n" +
			"at ten times that, and prints the server's processor time at the larger size, worst\n" +
			"first. With --postgres it runs them there too, in the schema weir, and fails if an answer\n" +
			"differs. The programs for --driver are in testnet/wide/drivers of the source. Needs Linux.",
		Example: "  weir bench wide --postgres postgresql://localhost/scratch\n" +
			"  weir bench wide --only '^json' --via prepared --private",
		Args: cobra.NoArgs,
	}
	setRepeated(cmd, sh.printWide, func(ctx context.Context, _ int) (_ []wide.Line, err error) {
		if cfg.Only, err = regexp.Compile(only); err != nil {
			return nil, cli.Usagef("--only: %v", err)
		}
		total, err := wide.Count(cfg.Only)
		switch {
		case err != nil:
			return nil, err
		case total == 0:
			return nil, cli.Usagef("--only matches no workload")
		case !slices.Contains([]string{wide.Simple, wide.Prepared, wide.HTTP}, cfg.Via):
			return nil, cli.Usagef("--via must be simple, prepared or http")
		case !(cfg.Scale > 0 && cfg.Scale <= 100):
			return nil, cli.Usagef("--scale must be above 0, and at most 100")
		}
		weir, err := sh.weirBinary()
		if err != nil {
			return nil, err
		}
		cfg := cfg
		if driver != "" {
			cfg.Via = wide.Library
		}
		bar := term.NewProgress(sh.Err, "runs", uint64(total))
		cfg.Progress = func() { bar.Add(1) }
		defer bar.Finish()
		return bench.Wide(ctx, weir, postgres, strings.Fields(driver), private, cfg)
	})
	f := cmd.Flags()
	f.Lookup("repeat").Usage = "number of runs; the medians are reported"
	f.StringVar(&postgres, "postgres", "", "URL of a PostgreSQL server on this machine")
	f.StringVar(&only, "only", "", "regular expression for the names of the workloads")
	f.StringVar(&cfg.Via, "via", wide.Simple, "interface: simple, prepared, or http for queries")
	f.StringVar(&driver, "driver", "", "command that runs the queries through a client library")
	f.BoolVar(&private, "private", false, "use a private database")
	f.Uint64Var(&cfg.Seed, "seed", 1, "seed of the sizes, data and keys")
	f.Float64Var(&cfg.Scale, "scale", 1, "factor for all sizes")
	cmd.MarkFlagsMutuallyExclusive("via", "driver")
	return cmd
}

func (sh *shell) printWide(runs [][]wide.Line) error {
	var lines []wide.Line
	for i, l := range linesOf(runs, func(l *wide.Line) []*float64 {
		return []*float64{&l.Weir, &l.Postgres, &l.Ratio, &l.Growth}
	}) {
		for _, run := range runs { // what went wrong in any run is reported
			l.median.Differs = l.median.Differs || run[i].Differs
			l.median.Refused = cmp.Or(l.median.Refused, run[i].Refused)
		}
		lines = append(lines, l.median)
	}
	slices.SortStableFunc(lines, func(a, b wide.Line) int { return cmp.Compare(b.Ratio, a.Ratio) })
	report := struct {
		Mean      float64     `json:"geometric_mean,omitempty"`
		Workloads []wide.Line `json:"workloads"`
	}{wide.Mean(lines), lines}
	err := sh.Print(report, func() {
		var rows [][]string
		for _, l := range lines {
			row := []string{l.Name, strconv.Itoa(l.Size)}
			for _, x := range []float64{l.Weir, l.Postgres, l.Ratio, l.Growth} {
				if row = append(row, ""); x > 0 {
					row[len(row)-1] = number(x)
				}
			}
			rows = append(rows, append(row, remark(l)))
		}
		header := []string{"workload", "size", "Weir ms", "PostgreSQL ms", "ratio", "growth", ""}
		term.Table(sh.Out, header, rows, []bool{false, true, true, true, true, true})
		if report.Mean > 0 {
			fmt.Fprintf(sh.Out, "\nGeometric mean of the ratios: %.2f, on %s\n", report.Mean, machine())
		}
	})
	if err == nil && slices.ContainsFunc(lines, func(l wide.Line) bool { return l.Differs }) {
		return errors.New("some answers differ from those of PostgreSQL")
	}
	return err
}

func remark(l wide.Line) string {
	switch {
	case l.Differs:
		return "the answers differ"
	case l.Refused != "":
		return "refused: " + l.Refused
	case l.Superlinear():
		return "superlinear"
	}
	return ""
}
