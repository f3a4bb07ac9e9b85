package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"weir/testnet"
	"weir/testnet/chaos"
)

func testnetCorruptCommand(sh *shell, shared *testnetFlags) *cobra.Command {
	var o chaos.CorruptOptions
	cmd := &cobra.Command{
		Use:   "corrupt",
		Short: "Damage the files of a node one at a time, and check its answers",
		Long: "Fills the home of a sole validator in --dir (default: ./weir-corrupt). Each case flips\n" +
			"a bit, zeroes a sector or truncates one file in a copy of its data, starts the node,\n" +
			"and compares its answers and hashes with the original ones. If the node fails, it is\n" +
			"repaired with weir doctor --mend or weir restore, and asked again. Exit status 0 means\n" +
			"that no answer was wrong and every repair worked. Ctrl-C stops the search, and the\n" +
			"same command resumes it and repeats the cases that failed.",
		Example: "  weir testnet corrupt\n  weir testnet corrupt --cases 500 --seed 7",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if o.Cases < 1 {
				return usagef("--cases must be positive")
			}
			return runCorrupt(cmd.Context(), sh, cmp.Or(shared.dir, "weir-corrupt"), o)
		},
	}
	cmd.Flags().IntVar(&o.Cases, "cases", 50, "total number of damaged files")
	cmd.Flags().Uint64Var(&o.Seed, "seed", 1, "selects the files and the damage")
	return cmd
}

func runCorrupt(ctx context.Context, sh *shell, dir string, o chaos.CorruptOptions) error {
	net, err := openTested(testnet.Options{
		Dir: dir, ChainID: "corrupt", Nodes: 1, Homes: chaos.FrequentCheckpoints,
	})
	if err != nil {
		return err
	}
	if err := errors.Join(net.Down(), net.Renew()); err != nil {
		return err
	}
	o.Progress = func(c chaos.Case) {
		outcome := "right answers"
		if c.Failed() {
			outcome = "FAILED"
		} else if c.Remedy != "" {
			outcome = "detected; right answers after " + c.Remedy
		}
		fmt.Fprintf(sh.err, "%d/%d: %v: %s\n", c.Number, o.Cases, c.Damage, outcome)
	}
	report, err := chaos.Corrupt(ctx, net, o)
	if err != nil {
		return err
	}
	err = sh.print(report, func() { printCorrupt(sh.out, report) })
	switch {
	case len(report.Cases) > 0 && !report.Passed:
		return errors.Join(err, fmt.Errorf("a check failed: see %s and the logs beside it",
			filepath.Join(net.Dir, chaos.CasesFile)))
	case len(report.Cases) < o.Cases:
		return errors.Join(err, errors.New("interrupted: repeat the command to resume"))
	}
	return err
}

func printCorrupt(out io.Writer, r *chaos.CorruptReport) {
	remedies := map[string]map[string]int{}
	for _, c := range r.Cases {
		if remedies[c.Class] == nil {
			remedies[c.Class] = map[string]int{}
		}
		remedies[c.Class][c.Remedy]++
	}
	const row = "%-32s %9v %7v %8v\n"
	fmt.Fprintf(out, row, "file", "no repair", "mended", "restored")
	for _, class := range slices.Sorted(maps.Keys(remedies)) {
		n := remedies[class]
		fmt.Fprintf(out, row, class, n[""], n["mend"], n["restore"])
	}
	printChecks(out, r.Checks)
}
