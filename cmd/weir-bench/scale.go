package main

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/testnet/bench"
)

func (sh *shell) scaleCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "scale",
		Short: "Measure links between networks, and compute the size of a tree for a rate of events",
		Long: "Measures the rate of one network with three views, and then a parent whose parts each\n" +
			"send 1,000 totals per window. From these it computes, and does not measure, how many\n" +
			"networks and machines a rate needs. The default rate is the peak that Alibaba published\n" +
			"for Flink.",
		Example: "  weir bench scale --rows nexmark --batch 4000 --plot scale.svg",
		Args:    cobra.NoArgs,
	}
	var cfg bench.Config
	nodes, f := loadFlags(cmd, &cfg), cmd.Flags()
	f.DurationVar(&cfg.Phase, "duration", 20*time.Second, "duration of the load on one network")
	parts := f.Int("parts", 10, "networks under the parent")
	windows := f.Int("windows", 9, "windows to close")
	target := f.Float64("target", 472, "million events per second to compute a tree for")
	plot := f.String("plot", "", "plot capacity against machines to this .svg, .png or .pdf file")
	sh.setBenchmark(cmd, func(ctx context.Context) ([]bench.Figure, error) {
		weir, err := sh.validatorFor(cfg)
		switch {
		case err != nil:
			return nil, err
		case *parts < 1 || *windows < 1 || !(*target > 0 && *target <= 1e6):
			return nil, cli.Usagef(
				"--parts, --windows and --target must be positive, and --target at most 1e6")
		case *plot != "" && !slices.Contains([]string{".svg", ".png", ".pdf"}, filepath.Ext(*plot)):
			return nil, cli.Usagef("--plot must name a .svg, .png or .pdf file")
		}
		fmt.Fprintf(cmd.ErrOrStderr(), "loading one network for %v\n", cfg.Phase)
		rate, err := bench.Local(ctx, *nodes, weir, cfg, bench.ViewRate)
		if err != nil {
			return nil, err
		}
		fmt.Fprintf(cmd.ErrOrStderr(), "closing %d windows over %d parts\n", *windows, *parts)
		m := bench.ScaleModel{Rate: max(rate[0].Value, 1), Validators: *nodes}
		if m.Links, err = bench.Links(ctx, weir, *parts, *windows); err != nil {
			return nil, err
		}
		if *plot != "" {
			err = m.Plot(*target*1e6, *plot)
		}
		return m.Figures(*target * 1e6), err
	})
	return cmd
}
