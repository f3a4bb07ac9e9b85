package edge

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"weir/edge/gateway"
)

func (sh Shell) enrolCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "enrol FILE",
		Short: "Generate the keys of a gateway, and print the SQL that authorises them",
		Long: "Generates a key for each source that has none, and prints the statements that the\n" +
			"owner of the relations must run. The private keys stay on this machine.",
		Example: "  weir edge enrol edge.toml",
		Args:    cobra.ExactArgs(1),
		RunE: sh.withGateway(&sourceFlags{}, func(ctx context.Context, g *gateway.Gateway) error {
			all, err := g.Enrol(ctx)
			if err != nil {
				return err
			}
			return sh.Print(all, func() {
				for _, e := range all {
					made := "already exists"
					if e.New {
						made = "was generated"
					}
					fmt.Fprintf(sh.Out, "-- the key %s %s; for the network %q:\n", e.Key, made, e.Network)
					for _, s := range e.SQL {
						fmt.Fprintln(sh.Out, s)
					}
				}
			})
		}),
	}
}
