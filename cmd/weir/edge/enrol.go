package edge

import (
	"fmt"

	"github.com/spf13/cobra"
)

func (sh Shell) enrolCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "enrol FILE",
		Short: "Generate the keys of a gateway, and print the SQL that authorises them",
		Long: "Generates a key for each source that has none, and prints the statements that the\n" +
			"owner of the relations must run. The private keys stay on this machine.",
		Example: "  weir edge enrol edge.toml",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			g, err := sh.gateway(args[0], &sourceFlags{})
			if err != nil {
				return err
			}
			all, err := g.Enrol(cmd.Context())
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
		},
	}
}
