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
	"time"

	"github.com/spf13/cobra"

	"weir/protocol"
	"weir/testnet/chaos"
)

type chaosFlags struct {
	chaos.Options
	protocol uint32
	plot     string
}

func testnetChaosCommand(sh *shell, shared *testnetFlags) *cobra.Command {
	var f chaosFlags
	cmd := &cobra.Command{
		Use:   "chaos",
		Short: "Inject faults into a new network under load, and check its guarantees",
		Long: "Runs four validators in a temporary directory, or in --dir, with PostgreSQL clients at\n" +
			"each. It kills nodes, cuts and delays their links, and damages and repairs their\n" +
			"files; on Linux it also stops and pauses them, fills their disks, and fails their\n" +
			"writes and syncs. Some faults overlap. Then it checks what the clients saw. Exit\n" +
			"status 0 means that all guarantees held. Otherwise the homes, logs and history are\n" +
			"kept. Ctrl-C ends it early.",
		Example: "  weir testnet chaos\n  weir testnet chaos --faults 500 --seed 7 --protocol 2\n" +
			"  weir testnet chaos --kinds kill,partition,damage",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if f.Faults < 1 || f.Longest <= 0 || f.protocol < 2 {
				return usagef("--faults and --longest must be positive, and --protocol at least 2")
			}
			for _, kind := range f.Kinds {
				if all := chaos.FaultKinds(); !slices.Contains(all, kind) {
					return usagef("--kinds has %q, but the faults are: %s", kind, strings.Join(all, ", "))
				}
			}
			f.Kinds = slices.Compact(slices.Sorted(slices.Values(f.Kinds)))
			return runChaos(cmd.Context(), sh, shared.dir, &f)
		},
	}
	cmd.Flags().IntVar(&f.Faults, "faults", 12, "number of faults")
	cmd.Flags().StringSliceVar(&f.Kinds, "kinds", nil, "kinds of faults (default: all)")
	cmd.Flags().DurationVar(&f.Longest, "longest", 6*time.Second, "longest duration of a fault")
	cmd.Flags().Uint64Var(&f.Seed, "seed", 1, "selects the faults")
	cmd.Flags().Uint32Var(&f.protocol, "protocol", protocol.Stable, "protocol version of the network")
	cmd.Flags().StringVar(&f.plot, "plot", "chaos.svg", "file for the timeline")
	return cmd
}

func runChaos(ctx context.Context, sh *shell, dir string, f *chaosFlags) error {
	net, err := createTested(fourValidators(dir, "chaos", f.protocol))
	if err != nil {
		return err
	}
	done := 0
	f.Progress = func(x chaos.Fault) {
		done++
		what := fmt.Sprintf("%s of nodes %v for %.1f s", x.Kind, x.Nodes, (x.End - x.Start).Seconds())
		if x.Overlaps {
			what += ", overlapping"
		}
		if x.Detail != "" {
			what += " (" + x.Detail + ")"
		}
		fmt.Fprintf(sh.err, "%d/%d: %s; all accept writes %.1f s later\n", done, f.Faults, what,
			(x.Recovered - x.End).Seconds())
	}
	report, err := chaos.Run(ctx, net, f.Options)
	if err != nil {
		return err
	}
	history, err := json.Marshal(report.History)
	err = errors.Join(err, os.WriteFile(filepath.Join(net.Dir, "history.json"), history, 0o644),
		os.WriteFile(f.plot, report.Timeline(), 0o644),
		sh.print(report, func() { printChaos(sh.out, report, f.plot) }))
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
