package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"weir/cmd/internal/checks"
	"weir/testnet/chaos"
)

func (sh *shell) runSoak(ctx context.Context, dir string, f checks.Soak) error {
	o := chaos.SoakOptions{Duration: f.Duration}
	net, err := sh.openTested(fourValidators(cmp.Or(dir, "weir-soak"), "soak", 0))
	if err != nil {
		return err
	}
	var next time.Duration
	o.Progress = func(all []chaos.Sample) {
		if s := all[0]; s.At >= next {
			next = s.At + min(time.Minute, o.Duration/10)
			fmt.Fprintf(sh.Err, "%v of %v: node 0 has %.0f blocks, %.0f MiB resident, %.0f MiB of live "+
				"heap, %.0f goroutines, %.0f open files\n", s.At.Round(time.Second), o.Duration, s.Height,
				s.Resident/(1<<20), s.Heap/(1<<20), s.Goroutines, s.Files)
		}
	}
	fmt.Fprintf(sh.Err, "preparing the network in %s\n", net.Dir)
	report, err := chaos.Soak(ctx, net, o)
	if err != nil {
		return err
	}
	err = errors.Join(os.WriteFile(f.Plot, report.Plot(), 0o644), sh.Print(report, func() {
		for _, t := range report.Trends {
			fmt.Fprintf(sh.Out, "node %d  %-24s %5.0f, grew by %5.1f (tolerance %.0f)\n", t.Node,
				t.Resource, t.Level, t.Growth, t.Tolerance)
		}
		printChecks(sh.Out, report.Checks)
		fmt.Fprintf(sh.Out, "the plot is in %s\n", f.Plot)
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
