package edge

import "github.com/spf13/cobra"

func (sh Shell) runCommand() *cobra.Command {
	var l sourceFlags
	cmd := &cobra.Command{
		Use:   "run FILE|ADDRESS",
		Short: "Run the gateway that a file describes, or one source",
		Long: "Runs until Ctrl-C, or until the input has ended and the network has all of it. With\n" +
			"a file it goes on trying when the network refuses something: its owner may mend that.",
		Example: "  weir edge run edge.toml\n" +
			"  weir edge run serial:/dev/ttyUSB0?9600,8n1 --frame line --to readings\n" +
			"  weir edge run tcp:127.0.0.1:4001 --frame json --to readings",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			g, err := sh.gateway(args[0], &l)
			if err != nil {
				return err
			}
			return g.Run(cmd.Context())
		},
	}
	sh.addSourceFlags(cmd, &l)
	return cmd
}
