package edge

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/edge/gateway"
	"weir/internal/term"
)

func (sh Shell) tryCommand() *cobra.Command {
	var l sourceFlags
	var maxRows int
	cmd := &cobra.Command{
		Use:   "try FILE|ADDRESS",
		Short: "Print the rows that sources would produce, without sending them",
		Long: "Reads the sources and prints each record as a row of its relation, or the reason why\n" +
			"it is invalid. Nothing is signed, sent or stored, and senders get no acknowledgements.",
		Example: "  weir edge try serial:/dev/ttyUSB0?9600,8n1 --to readings\n" +
			"  weir edge try edge.toml --rows 20",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if maxRows < 0 {
				return cli.Usagef("--rows must not be negative")
			}
			g, err := sh.gateway(cmd, args[0], &l)
			if err != nil {
				return err
			}
			ctx, cancel := context.WithCancel(cmd.Context())
			defer cancel()
			shown := 0
			return g.Try(ctx, func(t gateway.TryResult) {
				if maxRows > 0 && shown == maxRows {
					return
				}
				if shown++; shown == maxRows {
					defer cancel()
				}
				sh.printTried(&t)
			})
		},
	}
	sh.addSourceFlags(cmd, &l)
	cmd.Flags().IntVar(&maxRows, "rows", 0, "stop after this many rows (default: never)")
	return cmd
}

// printTried prints one record, as a JSON object or as column=value pairs.
func (sh Shell) printTried(t *gateway.TryResult) {
	if sh.JSON() {
		_ = json.NewEncoder(sh.Out).Encode(t) // write errors are ignored, as with fmt.Fprintf
		return
	}
	if t.Cause != "" {
		fmt.Fprintf(sh.Out, "%s  no row: %s: %q\n", term.Printable(t.To), term.Printable(t.Cause),
			t.Text)
		return
	}
	cells := make([]string, len(t.Row))
	for i, c := range t.Row {
		cells[i] = c.Column + "=NULL"
		if c.Value != nil {
			cells[i] = c.Column + "=" + *c.Value
		}
	}
	fmt.Fprintf(sh.Out, "%s  %s\n", term.Printable(t.To), term.Printable(strings.Join(cells, "  ")))
}
