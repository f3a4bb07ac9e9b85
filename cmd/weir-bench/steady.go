package main

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"weir/internal/term"
	"weir/testnet/bench"
)

func (sh *shell) steadyCommand() *cobra.Command {
	var cfg bench.Config
	var views bool
	cmd := &cobra.Command{
		Use:   "steady",
		Short: "Measure whether a network keeps its speed while its ledger grows",
		Long: "Starts a network of processes on this machine, sends rows for --duration, and reports\n" +
			"each tenth of that time. The network is removed at the end; until then it may take\n" +
			"much of the disk of temporary files.",
		Example: "  weir bench steady --duration 1m\n" +
			"  weir bench steady -n 1 --rows nexmark --rate 100000 --duration 1h --output json",
		Args: cobra.NoArgs,
	}
	nodes := loadFlags(cmd, &cfg)
	cmd.Flags().DurationVar(&cfg.Phase, "duration", 10*time.Minute, "how long rows are sent, up to 1h")
	cmd.Flags().BoolVar(&views, "views", false, "keep three views of the rows")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		weir, err := sh.validatorFor(cfg)
		if err != nil {
			return err
		}
		bar := term.NewProgress(sh.Err, "tenths", bench.SteadyParts)
		parts, err := bench.Local(cmd.Context(), *nodes, weir, cfg,
			func(ctx context.Context, cfg bench.Config) ([]bench.Part, error) {
				return bench.Steady(ctx, cfg, views, func() { bar.Add(1) })
			})
		bar.Finish()
		if err != nil {
			return err
		}
		return sh.Print(struct {
			Parts   []bench.Part `json:"parts"`
			Machine bench.Figure `json:"machine"`
		}{parts, bench.Machine()}, func() { sh.writeParts(parts) })
	}
	return cmd
}

func (sh *shell) writeParts(parts []bench.Part) {
	rows := make([][]string, len(parts))
	for i, p := range parts {
		rows[i] = []string{
			fmt.Sprintf("%.0f", p.Seconds), fmt.Sprintf("%.0f", p.PerSecond), number(p.Micros),
			number(p.P50), number(p.Disk / 1e9), fmt.Sprintf("%.0f", p.Memory/1e6),
		}
	}
	term.Table(sh.Out, []string{"until s", "rows/s", "us/row", "p50 ms", "disk GB", "memory MB"},
		rows, []bool{true, true, true, true, true, true})
	m := bench.Machine()
	fmt.Fprintf(sh.Out, "\nTime, disk and memory are of one validator.\n%.0f %s\n", m.Value, m.Unit)
}
