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

	"weir/cmd/internal/checks"
	"weir/testnet"
	"weir/testnet/chaos"
)

func (sh *shell) runCorrupt(ctx context.Context, dir string, f checks.Corrupt) error {
	o := chaos.CorruptOptions{Seed: f.Seed, Cases: f.Cases}
	net, err := sh.openTested(testnet.Options{
		Dir: cmp.Or(dir, "weir-corrupt"), ChainID: "corrupt", Nodes: 1,
		Homes: chaos.FrequentCheckpoints,
	})
	if err != nil {
		return err
	}
	weir, err := sh.weirBinary()
	if err != nil {
		return err
	}
	if err := errors.Join(net.Down(), net.Install(weir)); err != nil {
		return err
	}
	o.Progress = func(c chaos.Case) {
		outcome := "right answers"
		if c.Failed() {
			outcome = "FAILED"
		} else if c.Remedy != "" {
			outcome = "detected; right answers after " + c.Remedy
		}
		fmt.Fprintf(sh.Err, "%d/%d: %v: %s\n", c.Number, o.Cases, c.Damage, outcome)
	}
	report, err := chaos.Corrupt(ctx, net, o)
	if err != nil {
		return err
	}
	err = sh.Print(report, func() { printCorrupt(sh.Out, report) })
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
