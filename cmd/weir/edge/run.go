package edge

import (
	"context"

	"github.com/spf13/cobra"

	"weir/edge/gateway"
	"weir/internal/probes"
)

func (sh Shell) runCommand() *cobra.Command {
	var l sourceFlags
	var metrics string
	cmd := &cobra.Command{
		Use:   "run FILE|ADDRESS",
		Short: "Run a gateway from a configuration file, or for a single source",
		Long: "Runs until Ctrl-C, or until the input has ended and all of it is committed. With a\n" +
			"configuration file it keeps retrying when the network rejects data, because the owner of\n" +
			"the relation may fix the cause. It fails if records were set aside, rejected or late.",
		Example: "  weir edge run edge.toml\n" +
			"  weir edge run serial:/dev/ttyUSB0?9600,8n1 --frame line --to readings\n" +
			"  weir edge run tcp:127.0.0.1:4001 --frame json --to readings",
		Args: cobra.ExactArgs(1),
		RunE: sh.withGateway(&l, func(ctx context.Context, g *gateway.Gateway) error {
			stop, err := probes.Start(metrics, g.Collect)
			if err != nil {
				return err
			}
			defer stop()
			return g.Run(ctx)
		}),
	}
	sh.addSourceFlags(cmd, &l)
	cmd.Flags().StringVar(&metrics, "metrics", "", "address for Prometheus and health checks")
	return cmd
}
