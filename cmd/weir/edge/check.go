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
			"prints what would run and the delivery guarantee of each source. It also prints the\n" +
			"settings that a source needs to start, and those that restore the defaults of release 0.3.0.",
		Example: "  weir edge check edge.toml",
		Args:    cobra.ExactArgs(1),
		RunE: sh.withGateway(&sourceFlags{}, func(ctx context.Context, g *gateway.Gateway) error {
			p, err := g.Plan(ctx)
			if err != nil {
				return err
			}
			if err := sh.Print(p, func() { sh.printPlan(p) }); err != nil {
				return err
			}
			for _, s := range p.Sources {
				if s.Needs != nil {
					return fmt.Errorf("source %q does not start without the settings that it needs", s.Name)
				}
			}
			return nil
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
				sh.printLines(l.name, l.text)
			}
		}
		sh.printLines("needs", s.Needs...)
		sh.printLines("formerly", s.Formerly...)
	}
	for _, s := range p.Sinks {
		fmt.Fprintf(sh.Out, "sink %s\n", term.Printable(s.Name))
		sh.printLines("from", s.From)
		sh.printLines("to", s.To)
		sh.printLines("formerly", s.Formerly...)
	}
}

func (sh Shell) printLines(label string, lines ...string) {
	for _, line := range lines {
		fmt.Fprintf(sh.Out, "  %-9s %s\n", label, term.Printable(line))
	}
}
