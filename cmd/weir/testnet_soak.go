package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"

	"weir/testnet/chaos"
)

func testnetSoakCommand(sh *shell, shared *testnetFlags) *cobra.Command {
	var o chaos.SoakOptions
	var plot string
	cmd := &cobra.Command{
		Use:   "soak",
		Short: "Run a network under a steady load, and check that it leaks nothing",
		Long: "Runs four validators of the newest protocol in --dir (default: ./weir-soak), under a\n" +
			"light load of writes, views, changefeeds and proofs whose state is bounded. Their\n" +
			"caches and history are small, so that they fill in the first half of the run. Exit\n" +
			"status 0 means that memory, goroutines and open files were flat in the second half,\n" +
			"which is unlikely in a run of less than an hour. The samples, logs and profiles stay\n" +
			"in the directory. Ctrl-C stops the load but not the nodes, because a restart would\n" +
			"hide a leak. The same command then resumes the run, and weir testnet down abandons it.",
		Example: "  weir testnet soak\n  weir testnet soak --duration 12h --dir /var/tmp/soak",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if o.Duration < time.Second {
				return usagef("--duration must be at least 1s")
			}
			return runSoak(cmd.Context(), sh, cmp.Or(shared.dir, "weir-soak"), plot, o)
		},
	}
	cmd.Flags().DurationVar(&o.Duration, "duration", 2*time.Hour, "total time under load")
	cmd.Flags().StringVar(&plot, "plot", "soak.svg", "file for the plot")
	return cmd
}

func runSoak(ctx context.Context, sh *shell, dir, plot string, o chaos.SoakOptions) error {
	net, err := openTested(fourValidators(dir, "soak", 0))
	if err != nil {
		return err
	}
	var next time.Duration
	o.Progress = func(all []chaos.Sample) {
		if s := all[0]; s.At >= next {
			next = s.At + min(time.Minute, o.Duration/10)
			fmt.Fprintf(sh.err, "%v of %v: node 0 has %.0f blocks, %.0f MiB resident, %.0f MiB of live "+
				"heap, %.0f goroutines, %.0f open files\n", s.At.Round(time.Second), o.Duration, s.Height,
				s.Resident/(1<<20), s.Heap/(1<<20), s.Goroutines, s.Files)
		}
	}
	fmt.Fprintf(sh.err, "preparing the network in %s\n", net.Dir)
	report, err := chaos.Soak(ctx, net, o)
	if err != nil {
		return err
	}
	err = errors.Join(os.WriteFile(plot, report.Plot(), 0o644), sh.print(report, func() {
		for _, t := range report.Trends {
			fmt.Fprintf(sh.out, "node %d  %-24s %5.0f, grew by %5.1f (tolerance %.0f)\n", t.Node,
				t.Resource, t.Level, t.Growth, t.Tolerance)
		}
		printChecks(sh.out, report.Checks)
		fmt.Fprintf(sh.out, "the plot is in %s\n", plot)
	}))
	switch {
	case !report.Finished:
		return errors.Join(err, fmt.Errorf("interrupted after %v, and the nodes keep running: repeat "+
			"the command to resume, or stop them with weir testnet down --dir %s",
			report.Duration.Round(time.Second), net.Dir))
	case !report.Passed:
		return errors.Join(err, fmt.Errorf("a check failed: the logs and profiles are in %s; a cache "+
			"that is still filling passes with a longer --duration, and a leak does not", net.Dir))
	}
	return err
}
