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
	"weir/internal/cli"
	"weir/internal/term"
)

func (sh *shell) whyCommand() *cobra.Command {
	var nodes []string
	var file string
	var o api.WhyOptions
	var deep deepFlags
	var path searchPathFlag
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
			if q.Lineage, q.Complete = true, o.Complete; deep.on {
				return sh.whyDeep(ctx, c, q, deep, file)
			}
			return sh.why(ctx, c, q, file)
		},
	}
	sh.nodeFlag(cmd, &nodes)
	cmd.Flags().StringVar(&file, "proof", "", "file to write a proof of the lineage to")
	cmd.Flags().BoolVar(&o.Complete, "complete", false, "also prove that no input row was left out")
	deep.add(cmd)
	path.add(cmd)
	return cmd
}

// why prints a lineage, and writes its proof if file is set.
func (sh *shell) why(ctx context.Context, c *client.Client, q verdict.Question, file string) error {
	l, err := c.Why(ctx, q.SQL, api.WhyOptions{Proof: file != "", Complete: q.Complete})
	if err != nil {
		return err
	}
	proof := l.Proof
	if l.Proof = nil; file != "" {
		v, err := sh.checkFetched(ctx, proof, q)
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
		sh.printLineage(l)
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

// printLineage writes each row on a line, indented below the row that was computed from it.
func (sh *shell) printLineage(l *api.Lineage) {
	var signers []string
	listed, asked := map[string]bool{}, 0
	for i := range l.Rows {
		r := &l.Rows[i]
		line := strings.Repeat("  ", min(max(r.Depth, 0), i)) + r.Relation + ": " + r.Text()
		if r.Count != 1 {
			line += fmt.Sprintf("  (%d times)", r.Count)
		}
		if r.Repeated {
			line += "  (inputs above)"
		}
		if r.Offset != nil && r.Height != nil {
			key := "unknown"
			if len(r.SigningKey) > shortKeyBytes {
				key = fmt.Sprintf("%x", []byte(r.SigningKey[:shortKeyBytes]))
				if s := fmt.Sprintf("%x, for %s", []byte(r.SigningKey), r.Producer); !listed[s] {
					listed[s], signers = true, append(signers, s)
				}
			}
			line += fmt.Sprintf("  [offset %d, height %d, producer %s, key %s]", *r.Offset, *r.Height,
				r.Producer, key)
		}
		if r.Depth == 0 {
			asked++
		}
		fmt.Fprintln(sh.out, term.Printable(line))
	}
	fmt.Fprintf(sh.out, "(%s with %s, at height %d)\n", count(asked, "row"),
		count(len(l.Rows)-asked, "input"), l.Height)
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
