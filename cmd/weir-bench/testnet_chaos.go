package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"weir/cmd/internal/checks"
	"weir/cmd/internal/cli"
	"weir/testnet/chaos"
)

func (sh *shell) runChaos(ctx context.Context, dir string, f checks.Chaos) error {
	for _, kind := range f.Kinds {
		if all := chaos.FaultKinds(); !slices.Contains(all, kind) {
			return cli.Usagef("--kinds has %q, but the faults are: %s", kind, strings.Join(all, ", "))
		}
	}
	o := chaos.Options{
		Seed: f.Seed, Faults: f.Faults, Longest: f.Longest,
		Kinds: slices.Compact(slices.Sorted(slices.Values(f.Kinds))),
	}
	net, err := sh.createTested(fourValidators(dir, "chaos", f.Protocol))
	if err != nil {
		return err
	}
	done := 0
	o.Progress = func(x chaos.Fault) {
		done++
		what := fmt.Sprintf("%s of nodes %v for %.1f s", x.Kind, x.Nodes, (x.End - x.Start).Seconds())
		if x.Overlaps {
			what += ", overlapping"
		}
		if x.Detail != "" {
			what += " (" + x.Detail + ")"
		}
		fmt.Fprintf(sh.Err, "%d/%d: %s; all accept writes %.1f s later\n", done, f.Faults, what,
			(x.Recovered - x.End).Seconds())
	}
	report, err := chaos.Run(ctx, net, o)
	if err != nil {
		return err
	}
	history, err := json.Marshal(report.History)
	err = errors.Join(err, os.WriteFile(filepath.Join(net.Dir, "history.json"), history, 0o644),
		os.WriteFile(f.Plot, report.Timeline(), 0o644),
		sh.Print(report, func() { printChaos(sh.Out, report, f.Plot) }))
	switch {
	case !report.Passed:
		return errors.Join(err,
			fmt.Errorf("a check failed: the logs and history.json are in %s", net.Dir))
	case dir == "":
		return errors.Join(err, net.Remove())
	}
	return err
}

func printChaos(out io.Writer, r *chaos.Report, plot string) {
	printChecks(out, r.Checks)
	if r.Skipped != "" {
		fmt.Fprintf(out, "NOT TESTED: %s\n", r.Skipped)
	}
	fmt.Fprintf(out, "%d operations; the timeline is in %s\n", len(r.History), plot)
}
