package edge

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"weir/edge/gateway"
	"weir/internal/term"
)

func (sh Shell) statusCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "status",
		Short: "Show the status of the gateways that use this home",
		Long: "Shows, for each running gateway, the rows ingested since it started, the backlog in\n" +
			"its spool, its dead letters and its gaps.",
		Example: "  weir edge status\n  weir edge status --output json",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			home, err := sh.HomeDir()
			if err != nil {
				return err
			}
			all, err := gateway.QueryStatus(cmd.Context(), home)
			if err != nil {
				return err
			}
			return sh.Print(all, func() {
				if len(all) == 0 {
					fmt.Fprintf(sh.Out, "no gateway is running with the home %s\n", term.Printable(home))
				}
				for i := range all {
					sh.printStatus(&all[i])
				}
			})
		},
	}
}

func (sh Shell) printStatus(s *gateway.Status) {
	fmt.Fprintf(sh.Out, "process %d, for %v, spool %.1f of %.0f MiB\n", s.Process,
		time.Since(s.Since).Round(time.Second), mib(s.SpoolUsed), mib(s.SpoolMax))
	var rows, notes [][]string
	for _, in := range s.Sources {
		for _, f := range in.Flows {
			row := []string{in.Name, f.To}
			for _, n := range []int64{f.Rows, f.Backlog, f.Late, f.Rejected, f.Aside, f.Gaps} {
				row = append(row, strconv.FormatInt(n, 10))
			}
			rows = append(rows, append(row, fmt.Sprintf("%.1f", f.PerSec), cmp.Or(f.State, "runs")))
		}
		for _, name := range slices.Sorted(maps.Keys(in.Notes)) {
			if n := in.Notes[name]; n != 0 {
				notes = append(notes, []string{in.Name, name, strconv.FormatInt(n, 10)})
			}
		}
	}
	right := []bool{false, false, true, true, true, true, true, true, true}
	if len(rows) > 0 {
		term.Table(sh.Out, []string{
			"source", "relation", "rows", "backlog", "late", "rejected", "aside", "gaps", "rows/s", "state",
		}, rows, right)
	}
	for _, in := range s.Sources {
		for _, text := range in.Missing {
			fmt.Fprintf(sh.Out, "%s: %s\n", in.Name, term.Printable(text))
		}
	}
	var sinks [][]string
	for _, o := range s.Sinks {
		sinks = append(sinks, []string{
			o.Name, o.From, strconv.FormatInt(o.Changes, 10), strconv.FormatInt(o.Height, 10),
			cmp.Or(o.State, "runs"),
		})
	}
	if len(sinks) > 0 {
		term.Table(sh.Out, []string{"sink", "relation", "changes", "up to block", "state"}, sinks,
			[]bool{false, false, true, true})
	}
	if len(notes) > 0 {
		term.Table(sh.Out, []string{"source", "what", "number"}, notes, []bool{false, false, true})
	}
}

func mib(n int64) float64 { return float64(n) / (1 << 20) }
