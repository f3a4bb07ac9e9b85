package edge

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"weir/edge/gateway"
	"weir/internal/term"
)

func (sh Shell) cleanupCommand() *cobra.Command {
	var l sourceFlags
	var allNetworks bool
	cmd := &cobra.Command{
		Use:   "cleanup FILE|ADDRESS",
		Short: "Remove what a database source has created in its database",
		Long: "Drops the replication slot, the publication and the event trigger of a source that is\n" +
			"stopped. Until then, the database keeps its log for the source. The tables remain on both\n" +
			"sides, and so does a publication that you supplied.",
		Example: "  weir edge cleanup shop.toml\n" +
			"  weir edge cleanup postgres://shop@db.example/shop --name shop",
		Args: cobra.ExactArgs(1),
		RunE: sh.withGateway(&l, func(ctx context.Context, g *gateway.Gateway) error {
			all, err := g.Cleanup(ctx, l.source.Name, allNetworks)
			if len(all) == 0 {
				return err
			}
			return cmp.Or(err, sh.Print(all, func() {
				for _, s := range all {
					if len(s.Removed) == 0 {
						fmt.Fprintf(sh.Out, "%s: found nothing to remove for a source of this name\n", s.Source)
					}
					for _, object := range s.Removed {
						fmt.Fprintf(sh.Out, "%s: removed %s\n", s.Source, term.Printable(object))
					}
				}
			}))
		}),
	}
	sh.addDatabaseFlags(cmd, &l)
	cmd.Flags().BoolVar(&allNetworks, "all-networks", false,
		"remove the source's slots for every network, without contacting a node")
	return cmd
}
