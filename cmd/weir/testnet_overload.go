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

	"github.com/spf13/cobra"

	"weir/testnet/chaos"
)

func testnetOverloadCommand(sh *shell, shared *testnetFlags) *cobra.Command {
	var o chaos.OverloadOptions
	var plot string
	cmd := &cobra.Command{
		Use:   "overload",
		Short: "Offer a new network three times the load that it can take, and check that it recovers",
		Long: "Runs four validators of the newest protocol version in a temporary directory, or in\n" +
			"--dir. It finds the rate of SQL inserts and signed batches that saturates them, and\n" +
			"then sends three times as many, prepared in advance and without waiting for answers.\n" +
			"Exit status 0 means that producers waited or were told to retry, no outcome was\n" +
			"unknown, memory stayed bounded, blocks kept coming, no acknowledged write was lost, and\n" +
			"latency and goroutines returned to normal. Otherwise the homes and logs are kept.",
		Example: "  weir testnet overload\n  weir testnet overload --duration 2m",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if o.Duration < time.Second {
				return usagef("--duration must be at least 1s")
			}
			if o.Patience < time.Millisecond {
				return usagef("--patience must be at least 1ms")
			}
			return runOverload(cmd.Context(), sh, shared.dir, plot, o)
		},
	}
	cmd.Flags().DurationVar(&o.Duration, "duration", 30*time.Second, "duration of the overload")
	cmd.Flags().DurationVar(&o.Patience, "patience", 500*time.Millisecond,
		"how long a producer tries to get a request admitted during the overload")
	cmd.Flags().StringVar(&plot, "plot", "overload.svg", "file for the plot")
	return cmd
}

func runOverload(ctx context.Context, sh *shell, dir, plot string, o chaos.OverloadOptions) error {
	net, err := createTested(fourValidators(dir, "overload", 0))
	if err != nil {
		return err
	}
	o.Progress = func(step string) { fmt.Fprintln(sh.err, step) }
	report, err := chaos.Overload(ctx, net, o)
	if err == nil {
		err = errors.Join(os.WriteFile(plot, report.Plot(), 0o644),
			sh.print(report, func() { printOverload(sh.out, report, plot) }))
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
