package main

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"weir/consensus"
	"weir/node/maintenance"
)

func (sh *shell) startCommand() *cobra.Command {
	var stopAtEOF bool
	cmd := &cobra.Command{
		Use:   "start",
		Short: "Run the node of a home until it is stopped",
		Long: "Runs the node whose configuration, keys and data are in --home. It shuts down\n" +
			"cleanly on SIGINT or SIGTERM. If it is killed, it recovers at the next start.",
		Example: "  weir start --home /srv/weir",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			home, err := sh.homeDir()
			if err != nil {
				return err
			}
			if consensus.Prepared(home) {
				return fmt.Errorf("%s has no network yet: found one with weir found, or join one with "+
					"weir join", home)
			}
			ctx, stop := context.WithCancel(cmd.Context())
			defer stop()
			if stopAtEOF {
				go func() {
					_, _ = io.Copy(io.Discard, sh.in) // whatever ends it, the starter is gone
					stop()
				}()
			}
			return maintenance.Explain(home, sh.parts.run(ctx, home))
		},
	}
	cmd.Flags().BoolVar(&stopAtEOF, "stop-at-eof", false, "stop when standard input ends")
	_ = cmd.Flags().MarkHidden("stop-at-eof") // for programs that start nodes; the flag exists
	return cmd
}
