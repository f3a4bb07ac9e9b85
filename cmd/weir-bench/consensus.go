package main

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/testnet/consensussim"
)

func (sh *shell) consensusCommand() *cobra.Command {
	var (
		o    consensussim.Options
		file string
	)
	cmd := &cobra.Command{
		Use:   "consensus",
		Short: "Simulate voting-based consensus protocols and compare them with proof of work",
		Long: "Simulates families of consensus protocols on the same machines in three regions, with\n" +
			"the same workload. It reports the time until a write is final, the total CPU time per\n" +
			"block, and how many members together can halt the network. No network traffic is sent.\n" +
			"Each run of --repeat uses the next seed.",
		Example: "  weir bench consensus\n  weir bench consensus --repeat 3 --plot consensus.svg",
		Args:    cobra.NoArgs,
	}
	cmd.PreRunE = func(*cobra.Command, []string) error {
		if o.Blocks < 100 {
			return cli.Usagef("--blocks must be at least 100")
		}
		return nil
	}
	print := func(runs [][]consensussim.Result) error { return sh.printFamilies(runs, file) }
	setRepeated(cmd, print, func(_ context.Context, run int) ([]consensussim.Result, error) {
		return simulate(o, run), nil
	})
	cmd.Flags().Uint64Var(&o.Seed, "seed", 1, "random seed; the same seed gives the same times")
	cmd.Flags().IntVar(&o.Blocks, "blocks", 10_000, "blocks to simulate per family")
	cmd.Flags().StringVar(&file, "plot", "", "plot the results to this file (.svg, .png)")
	return cmd
}

// simulate performs one run. Each run has its own seed, since identical seeds would give identical
// times.
func simulate(o consensussim.Options, run int) (results []consensussim.Result) {
	o.Seed += uint64(run)
	o.Verify = verifyTime()
	for _, f := range consensussim.All() {
		results = append(results, consensussim.Run(f, o))
	}
	return results
}

// familyLine is the JSON output for one family of consensus protocols.
type familyLine struct {
	consensussim.Result
	overRuns[consensussim.Result]
	Machine string `json:"machine"`
}

// printFamilies prints the results of the runs, and plots the medians if file is not empty.
func (sh *shell) printFamilies(runs [][]consensussim.Result, file string) error {
	lines := linesOf(runs, func(r *consensussim.Result) []*float64 {
		return []*float64{&r.Median, &r.P99, &r.CPU}
	})
	all, medians, on := make([]familyLine, len(lines)), make([]consensussim.Result, len(lines)),
		machine()
	for i, l := range lines {
		all[i], medians[i] = familyLine{l.median, l, on}, l.median
	}
	if file != "" {
		if err := consensussim.Plot(medians, file); err != nil {
			return err
		}
	}
	return sh.Print(all, func() {
		writeLines(sh, []string{
			"family", "final after, p50", "p99", "processor time / block", "can stop it",
		}, []bool{false, true, true, true, true}, lines, familyCells)
		fmt.Fprintf(sh.Out, "\n%s\n", on)
	})
}

func familyCells(r consensussim.Result) []string {
	return []string{
		r.Family, fmt.Sprintf("%.2f s", r.Median), fmt.Sprintf("%.2f s", r.P99),
		fmt.Sprintf("%.3f s", r.CPU), fmt.Sprintf("%d of %d", r.Stop, r.Members),
	}
}

// verifyTime measures the time to verify a signature on this machine.
func verifyTime() time.Duration {
	const n = 2000
	public, private, _ := ed25519.GenerateKey(nil) // the system's random source does not fail
	text := make([]byte, 128)
	signature := ed25519.Sign(private, text)
	began := time.Now()
	for range n {
		ed25519.Verify(public, text, signature)
	}
	return time.Since(began) / n
}
