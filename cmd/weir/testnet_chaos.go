package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"weir/consensus"
	"weir/internal/term"
	"weir/testnet"
	"weir/testnet/chaos"
)

type chaosFlags struct {
	chaos.Options
	protocol uint32
	plot     string
}

func (sh *shell) testnetChaosCommand(shared *testnetFlags) *cobra.Command {
	var f chaosFlags
	cmd := &cobra.Command{
		Use:   "chaos",
		Short: "Inject faults into a new network under load, and check its guarantees",
		Long: "Runs four validators in a temporary directory, or in --dir, with PostgreSQL clients at\n" +
			"each. It kills nodes, and cuts and delays their links; on Linux it also stops and pauses\n" +
			"them, and fills disks. Then it checks what the clients saw. Exit status 0 means that all\n" +
			"guarantees held. Otherwise the homes, logs and history are kept. Ctrl-C ends it early.",
		Example: "  weir testnet chaos\n  weir testnet chaos --faults 500 --seed 7 --protocol 3",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if f.Faults < 1 || f.Longest <= 0 || f.protocol < 2 {
				return usagef("--faults and --longest must be positive, and --protocol at least 2")
			}
			return sh.runChaos(cmd.Context(), shared.dir, &f)
		},
	}
	cmd.Flags().IntVar(&f.Faults, "faults", 12, "number of faults")
	cmd.Flags().DurationVar(&f.Longest, "longest", 6*time.Second, "longest duration of a fault")
	cmd.Flags().Uint64Var(&f.Seed, "seed", 1, "selects the faults")
	cmd.Flags().Uint32Var(&f.protocol, "protocol", 2, "protocol version of the network")
	cmd.Flags().StringVar(&f.plot, "plot", "chaos.svg", "file for the timeline")
	return cmd
}

// createTested creates the network of a test: four validators with the production timeouts. An
// empty dir selects a temporary directory.
func createTested(dir, name string, protocol uint32) (_ *testnet.Network, err error) {
	const nodes = 4
	o := testnet.Options{
		Dir: dir, ChainID: name, Nodes: nodes, Protocol: protocol,
		Deployment: testnet.Deployment{Profile: consensus.Production},
	}
	// Not the default ports, which a long run would keep from weir dev.
	if o.Ports, err = testnet.FreePortsFrom(21_000+40*rand.IntN(200), nodes); err == nil && dir == "" {
		o.Dir, err = os.MkdirTemp("", "weir-"+name)
	}
	if err != nil {
		return nil, err
	}
	return testnet.Create(o)
}

func (sh *shell) runChaos(ctx context.Context, dir string, f *chaosFlags) error {
	net, err := createTested(dir, "chaos", f.protocol)
	if err != nil {
		return err
	}
	done := 0
	f.Progress = func(x chaos.Fault) {
		done++
		fmt.Fprintf(sh.err, "%d/%d: %s of nodes %v for %.1f s; all accept writes %.1f s later\n", done,
			f.Faults, x.Kind, x.Nodes, (x.End - x.Start).Seconds(), (x.Recovered - x.End).Seconds())
	}
	report, err := chaos.Run(ctx, net, f.Options)
	if err != nil {
		return err
	}
	history, err := json.Marshal(report.History)
	err = errors.Join(err, os.WriteFile(filepath.Join(net.Dir, "history.json"), history, 0o644),
		os.WriteFile(f.plot, report.Timeline(), 0o644),
		sh.print(report, func() { sh.printChaos(report, f.plot) }))
	switch {
	case !report.Passed:
		return errors.Join(err,
			fmt.Errorf("a check failed: the logs and history.json are in %s", net.Dir))
	case dir == "":
		return errors.Join(err, net.Remove())
	}
	return err
}

func (sh *shell) printChecks(checks []chaos.Check) {
	for _, c := range checks {
		if c.Passed() {
			fmt.Fprintf(sh.out, "ok     %s (%d cases)\n", c.Name, c.Cases)
		} else {
			fmt.Fprintf(sh.out, "WRONG  %s: %s\n", c.Name, term.Printable(cmp.Or(c.Violation, "not tested")))
		}
	}
}

func (sh *shell) printChaos(r *chaos.Report, plot string) {
	sh.printChecks(r.Checks)
	fmt.Fprintf(sh.out, "%d operations; the timeline is in %s\n", len(r.History), plot)
}
