package edge

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"weir/edge/gateway"
	"weir/internal/term"
)

func (sh Shell) checkCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "check FILE",
		Short: "Validate a configuration file and print what would run",
		Long: "Validates everything that can be checked without a device, a port or a network, and\n" +
			"prints what would run and the delivery guarantee of each source.",
		Example: "  weir edge check edge.toml",
		Args:    cobra.ExactArgs(1),
		RunE: sh.withGateway(&sourceFlags{}, func(ctx context.Context, g *gateway.Gateway) error {
			p, err := g.Plan(ctx)
			if err != nil {
				return err
			}
			return sh.Print(p, func() { sh.printPlan(p) })
		}),
	}
}

func (sh Shell) printPlan(p *gateway.Plan) {
	for _, s := range p.Sources {
		fmt.Fprintf(sh.Out, "source %s\n", s.Name)
		for _, l := range []struct{ name, text string }{
			{"from", s.From},
			{"frame", s.Frame},
			{"to", strings.Join(s.To, ", ")},
			{"gaps", s.Gaps},
			{"record", s.Record},
			{"serve", strings.Join(s.Serve, ", ")},
			{"producer", strings.Join(s.Producers, ", ")},
			{"promise", s.Promise},
		} {
			if l.text != "" {
				fmt.Fprintf(sh.Out, "  %-9s %s\n", l.name, term.Printable(l.text))
			}
		}
	}
	for _, s := range p.Sinks {
		fmt.Fprintf(sh.Out, "sink %s\n  %-9s %s\n  %-9s %s\n", term.Printable(s.Name), "from",
			term.Printable(s.From), "to", term.Printable(s.To))
	}
}
