package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"time"

	"weir/cmd/internal/checks"
	"weir/testnet/chaos"
)

func (sh *shell) runOverload(ctx context.Context, dir string, f checks.Overload) error {
	o := chaos.OverloadOptions{Duration: f.Duration, Patience: f.Patience}
	net, err := sh.createTested(fourValidators(dir, "overload", 0))
	if err != nil {
		return err
	}
	o.Progress = func(step string) { fmt.Fprintln(sh.Err, step) }
	report, err := chaos.Overload(ctx, net, o)
	if err == nil {
		err = errors.Join(os.WriteFile(f.Plot, report.Plot(), 0o644),
			sh.Print(report, func() { printOverload(sh.Out, report, f.Plot) }))
		if !report.Passed {
			return errors.Join(err, fmt.Errorf("a check failed: the logs are in %s", net.Dir))
		}
	}
	if dir == "" {
		err = errors.Join(err, net.Remove())
	}
	return err
}

func printOverload(out io.Writer, r *chaos.OverloadReport, plot string) {
	fmt.Fprintf(out, "rows per second at saturation: %.0f before the overload, and %.0f after it\n",
		r.Saturation, r.SaturationAfter)
	fmt.Fprintf(out, "under overload: %.0f offered (%.1fx), %.0f acknowledged (%.2fx their mean)\n",
		r.Offered, r.Offered/r.Saturation, r.Acknowledged,
		2*r.Acknowledged/(r.Saturation+r.SaturationAfter))
	for _, outcome := range slices.Sorted(maps.Keys(r.Outcomes)) {
		fmt.Fprintf(out, "%7d requests: %s\n", r.Outcomes[outcome], outcome)
	}
	fmt.Fprintf(out, "peak resident memory of a node: %.0f MiB; longest time without a block: %v\n",
		r.PeakResident/(1<<20), r.LongestGap.Round(100*time.Millisecond))
	fmt.Fprintf(out, "latency of a write: %v before, and %v from %v after the overload\n",
		r.LatencyBefore.Round(time.Millisecond), r.LatencyAfter.Round(time.Millisecond),
		r.Recovery.Round(100*time.Millisecond))
	printChecks(out, r.Checks)
	fmt.Fprintf(out, "the plot is in %s\n", plot)
}
