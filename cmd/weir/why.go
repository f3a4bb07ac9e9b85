package main

import (
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"weir/client"
	"weir/client/api"
	"weir/client/verdict"
	"weir/cmd/internal/cli"
	"weir/internal/term"
)

func whyCommand(sh *shell) *cobra.Command {
	var nodes []string
	var file string
	var o api.WhyOptions
	var deep deepFlags
	var path searchPathFlag
	var all bool
	cmd := &cobra.Command{
		Use:   "why QUERY",
		Short: "Show the input rows behind rows of a view",
		Long: "Shows the rows from which the selected rows of a materialized view were computed,\n" +
			"through all views below it. Each row of a stream comes with its producer, signing key,\n" +
			"offset and height.\n" +
			"With --proof it also writes a proof file. From that file, weir verify recomputes the rows\n" +
			"and checks the signatures of their producers. With --complete the file also proves that no\n" +
			"input was left out, for which it must contain every batch that could hold one.",
		Example: "  weir why \"SELECT * FROM bills WHERE meter = 7\"\n" +
			"  weir why \"SELECT * FROM bills WHERE meter = 7\" --proof bill.weir\n" +
			"  weir why \"SELECT * FROM bills ORDER BY amount DESC LIMIT 1\" --output json",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if o.Proof = file != ""; o.Complete && !o.Proof {
				return usagef("--complete applies to a proof file: add --proof FILE")
			}
			c, err := sh.connect(nodes...)
			if err != nil {
				return cli.Usage(err)
			}
			ctx, q, err := path.ask(cmd.Context(), args[0])
			if err != nil {
				return err
			}
			sh.shortLineage = !all
			if q.Lineage, q.Complete = true, o.Complete; deep.on {
				return whyDeep(ctx, sh, c, q, deep, file)
			}
			return runWhy(ctx, sh, c, q, file)
		},
	}
	sh.nodeFlag(cmd, &nodes)
	cmd.Flags().StringVar(&file, "proof", "", "file to write a proof of the lineage to")
	cmd.Flags().BoolVar(&o.Complete, "complete", false, "also prove that no input row was left out")
	cmd.Flags().BoolVar(&all, "all", false, fmt.Sprintf(
		"print all inputs of each row, not only the first %d from each relation", shownInputs))
	deep.add(cmd)
	path.add(cmd)
	return cmd
}

// runWhy prints a lineage, and writes its proof if file is set.
func runWhy(
	ctx context.Context, sh *shell, c *client.Client, q verdict.Question, file string,
) error {
	l, err := c.Why(ctx, q.SQL, api.WhyOptions{Proof: file != "", Complete: q.Complete})
	if err != nil {
		return err
	}
	proof := l.Proof
	if l.Proof = nil; file != "" {
		v, err := checkFetched(ctx, sh, proof, q)
		if err != nil {
			return err
		}
		if v != nil { // show the rows of the file, whichever the node has listed beside it
			l.Height, l.Rows = v.Lineage.Height, v.Lineage.Rows
		}
		if err := os.WriteFile(file, proof, 0o644); err != nil {
			return fmt.Errorf("write the proof: %w", err)
		}
	}
	return sh.print(l, func() {
		printLineage(sh, l)
		for _, n := range l.Notices {
			fmt.Fprintf(sh.out, "WARNING: %s\n", term.Printable(n))
		}
		if file != "" {
			fmt.Fprintf(sh.out, "%s: %d bytes of proof\n", file, len(proof))
		}
	})
}

// shortKeyBytes is how much of a signing key each row shows. The entire keys follow the rows.
const shortKeyBytes = 4

// shownInputs is how many inputs of a row weir why prints from each relation, without --all.
const shownInputs = 10

// printLineage writes each row on a line, indented below the row that was computed from it.
func printLineage(sh *shell, l *api.Lineage) {
	var signers []string
	listed, asked := map[string]bool{}, 0
	for i := range l.Rows {
		r := &l.Rows[i]
		if r.Offset != nil && r.Height != nil && len(r.SigningKey) > shortKeyBytes {
			if s := fmt.Sprintf("%x, for %s", []byte(r.SigningKey), r.Producer); !listed[s] {
				listed[s], signers = true, append(signers, s)
			}
		}
		if r.Depth == 0 {
			asked++
		}
	}
	printInputs(sh, l.Rows, 0, map[string]bool{})
	fmt.Fprintf(sh.out, "(%s with %s, at height %d)\n", cli.Count(asked, "row"),
		cli.Count(len(l.Rows)-asked, "input"), l.Height)
	for _, s := range signers {
		fmt.Fprintf(sh.out, "signing key %s\n", term.Printable(s))
	}
	if len(l.Checked) > 0 {
		fmt.Fprintln(sh.out, "\nchecked:")
	}
	for _, s := range l.Checked {
		fmt.Fprintf(sh.out, "  - %s\n", term.Printable(s))
	}
}

// printInputs prints the inputs of one row, each followed by its own. printed has the rows of views
// that are printed so far.
func printInputs(sh *shell, rows []api.LineageRow, depth int, printed map[string]bool) {
	indent, seen := strings.Repeat("  ", depth), map[string]int{}
	var cut []string
	for len(rows) > 0 {
		r, end := &rows[0], 1
		for end < len(rows) && rows[end].Depth > r.Depth {
			end++
		}
		if seen[r.Relation]++; !sh.shortLineage || depth == 0 || seen[r.Relation] <= shownInputs {
			fmt.Fprintln(sh.out, indent+term.Printable(lineageLine(r, printed)))
			printInputs(sh, rows[1:end], depth+1, printed)
		} else if seen[r.Relation] == shownInputs+1 {
			cut = append(cut, r.Relation)
		}
		rows = rows[end:]
	}
	for _, relation := range cut {
		fmt.Fprintf(sh.out, "%s... and %d more from %s; --all prints them\n", indent,
			seen[relation]-shownInputs, term.Printable(relation))
	}
}

// lineageLine describes a row, and adds it to printed if it belongs to a view.
func lineageLine(r *api.LineageRow, printed map[string]bool) string {
	row := r.Relation + ": " + r.Text()
	line := row
	if r.Count != 1 {
		line += fmt.Sprintf("  (%d times)", r.Count)
	}
	switch {
	case r.Repeated && printed[row]:
		line += "  (inputs above)"
	case r.Repeated:
		line += "  (--all prints its inputs)"
	case r.Kind == "view":
		printed[row] = true
	}
	if r.Offset != nil && r.Height != nil {
		key := "unknown"
		if len(r.SigningKey) > shortKeyBytes {
			key = fmt.Sprintf("%x", []byte(r.SigningKey[:shortKeyBytes]))
		}
		line += fmt.Sprintf("  [offset %d, height %d, producer %s, key %s]", *r.Offset, *r.Height,
			r.Producer, key)
	}
	return line
}
