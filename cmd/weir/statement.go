package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"weir/client"
	"weir/client/api"
	"weir/client/statement"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/cmd/internal/cli"
	"weir/cmd/internal/sqlshell"
	"weir/internal/term"
)

func statementCommand(sh *shell) *cobra.Command {
	var f proveFlags
	var r statement.Request
	cmd := &cobra.Command{
		Use:   "statement SCHEMA.VIEW PERIOD",
		Short: "Fetch your statement for a closed period, as a web page with its proof",
		Long: "Writes one HTML file with your lines of a closed period, the adjustments that were\n" +
			"settled with it, their totals, and the formulas and approvers as of the close. It has only\n" +
			"the rows that your role may see. Any browser shows and prints it, and weir verify checks\n" +
			"offline that validators have attested all that it displays.",
		Example: "  weir statement clearing.bills 2027-01-01 -o january.html\n" +
			"  weir statement clearing.bills 2027-01-01 --total eur --group-by payer -o jan.html",
		Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.check(true); err != nil {
				return err
			}
			c, err := sh.connect(f.nodes...)
			if err != nil {
				return cli.Usage(err)
			}
			r.Period = args[1]
			page, err := fetchStatement(cmd.Context(), sh, c, &f, args[0], r)
			if err != nil {
				return err
			}
			return writeProof(sh, f.file, page)
		},
	}
	sh.nodeFlag(cmd, &f.nodes)
	cmd.Flags().StringVarP(&f.file, "out", "o", "", "file to write the statement to")
	cmd.Flags().StringSliceVar(&r.Amounts, "total", nil,
		"columns to add up (default: the numbers outside the view's key)")
	cmd.Flags().StringSliceVar(&r.By, "group-by", nil,
		"columns for whose values there are separate totals, such as a currency")
	f.signerFlags(cmd)
	return cmd
}

func fetchStatement(
	ctx context.Context, sh *shell, c *client.Client, f *proveFlags, view string, r statement.Request,
) ([]byte, error) {
	err := r.Resolve(view, func(name string) (*api.Relation, error) { return c.Relation(ctx, name) })
	if err != nil {
		return nil, err
	}
	f.attested = true
	proof, err := f.fetch(ctx, sh, c, []string{r.SQL()})
	if e, ok := errors.AsType[*api.Error](err); ok && e.SQLState == "54000" {
		e.Hint = "A statement is one attested answer, which its size and the parameter block_work " +
			"limit. Your lines of the period, or the rows that your policy must examine, exceed that. " +
			"A query of " + view + "_closed still returns them."
		return nil, e
	}
	if err != nil {
		return nil, err
	}
	return verdict.NewStatement(r, proof)
}

// printStatement prints what a verified statement displays, but for the text of its formulas.
func printStatement(sh *shell, s *statement.Statement, showSQL bool) {
	fmt.Fprintf(sh.out, "statement of %s.%s for %s %s, closed at %s in block %d\n",
		verify.QuoteName(s.Schema), verify.QuoteName(s.View), verify.QuoteName(s.Column),
		term.Exact(s.Period), term.Exact(s.Closing.At), s.Closing.Height)
	fmt.Fprintf(sh.out, "for %s; the view belongs to %s, and was approved by %s\n",
		verify.QuoteName(cmp.Or(s.Subject, s.Role)), verify.QuoteName(s.Owner),
		printableList(s.Approvers))
	if s.Closing.Incomplete {
		fmt.Fprintln(sh.out, "WARNING:", statement.IncompleteText)
	}
	for i := range s.Tables {
		if t := &s.Tables[i]; len(t.Rows) > 0 {
			fmt.Fprintf(sh.out, "\n%s\n", t.Title)
			sqlshell.PrintResult(sh.out, &t.Result)
		}
	}
	fmt.Fprintf(sh.out, "\nrules %s, as of the close:\n", term.Exact(s.Closing.Rules))
	for _, f := range s.Formulas {
		fmt.Fprintf(sh.out, "  - %s %s: owned by %s; approved by %s\n", term.Exact(f.Kind),
			verify.QuoteIn(f.Schema, f.Name), verify.QuoteName(f.Owner), printableList(f.Approvers))
		for line := range strings.Lines(f.Definition) {
			if showSQL {
				fmt.Fprintf(sh.out, "    | %s\n", term.Exact(strings.TrimRight(line, "\r\n")))
			}
		}
	}
	fmt.Fprintln(sh.out, "The page displays exactly this.")
}
