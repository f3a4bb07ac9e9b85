package main

import (
	"fmt"
	"io"
	"math/big"
	"slices"
	"strings"

	"github.com/pmezard/go-difflib/difflib"
	"github.com/spf13/cobra"

	"weir/client/api"
	"weir/cmd/internal/cli"
	"weir/internal/term"
)

func previewCommand(sh *shell) *cobra.Command {
	var f applicationFlags
	var r api.PreviewRequest
	var file string
	cmd := &cobra.Command{
		Use:   "preview [DIR]",
		Short: "Show the rows and totals that a plan or a proposal would change",
		Long: "Makes the change on a private copy of the node's state, and compares the rows of all\n" +
			"tables and views that it reaches. The network does not change. Ask your own node, since\n" +
			"the result has no proof. You must be able to read today all that the change reads,\n" +
			"except that the script of a joint role is previewed for the rows that you can read.",
		Example: "  weir preview app\n  weir preview --proposal 12\n" +
			"  weir preview --script tariff.sql --role clearing",
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			switch r.Role = f.role; {
			case len(args) == 1 && r.Proposal == 0 && file == "":
				r.Application, err = f.read(args[0])
			case len(args) == 0 && r.Proposal == 0 && file != "":
				r.SQL, err = readScript(file)
			case len(args) > 0 || r.Proposal == 0 || file != "":
				err = usagef("give one of DIR, --proposal and --script")
			}
			if err != nil {
				return err
			}
			c, err := sh.connect(f.nodes...)
			if err != nil {
				return cli.Usage(err)
			}
			defer c.Close()
			if r.Application, err = withMembers(cmd.Context(), c, r.Application); err != nil {
				return err
			}
			p, err := c.Preview(cmd.Context(), r)
			if err != nil {
				return err
			}
			return sh.print(p, func() { printPreview(sh.out, p) })
		},
	}
	f.add(sh, cmd)
	cmd.Flags().Int64Var(&r.Proposal, "proposal", 0, "`number` of an open proposal")
	cmd.Flags().StringVarP(&file, "script", "f", "", "`file` with the script")
	cmd.Flags().IntVar(&r.Limit, "show", 20, "how many changed rows of each relation to show")
	return cmd
}

func printPreview(w io.Writer, p *api.Preview) {
	for _, d := range p.Definitions {
		printLines(w, "", d.Kind+" "+d.Name)
		before, after := slices.Collect(strings.Lines(d.Before)), slices.Collect(strings.Lines(d.After))
		for _, op := range difflib.NewMatcher(before, after).GetOpCodes() {
			removed, added := strings.Join(before[op.I1:op.I2], ""), strings.Join(after[op.J1:op.J2], "")
			if op.Tag == 'e' {
				printLines(w, "    ", added)
			} else {
				printLines(w, "  - ", removed)
				printLines(w, "  + ", added)
			}
		}
		fmt.Fprintln(w)
	}
	for i := range p.Relations {
		printDifference(w, &p.Relations[i])
		fmt.Fprintln(w)
	}
	for _, e := range p.Effects {
		printLines(w, "", e.Kind+" "+e.Name+": "+e.Effect)
	}
	printUses(w, "", p.Uses)
	for _, l := range p.Cancels {
		printLines(w, "", describeLapse(l))
	}
	if len(p.Partial) > 0 {
		printLines(w, "", "PARTIAL: computed as if the rows that you cannot read did not exist in "+
			strings.Join(p.Partial, ", ")+". With them, your own results may differ too.")
	}
	counts := cli.Count(len(p.Definitions), "definition") + " and " +
		cli.Count(len(p.Relations), "relation")
	if len(p.Effects) > 0 {
		counts += ", with " + cli.Count(len(p.Effects), "other effect")
	}
	fmt.Fprintf(w, "(%s, at height %d)\n", counts, p.Height)
}

func printUses(w io.Writer, indent string, uses []api.UsedObject) {
	for _, u := range uses {
		line := "uses " + u.Kind + " " + u.Name + ", owned by " + u.Owner
		if u.Rows {
			line += "; lapses if its rows change"
		}
		fmt.Fprintln(w, indent+term.Printable(line))
	}
}

func describeLapse(l api.Lapse) string {
	return fmt.Sprintf("CANCELS proposal %d, which lapses once %s", l.Proposal, l.Cause)
}

func printDifference(w io.Writer, d *api.RelationDifference) {
	line := d.Name + ": " + d.Change
	switch d.Change {
	case "hidden":
		line += "; it may change, but you cannot read it or all of its inputs"
	case "suspended":
	default:
		line += fmt.Sprintf("; %s before and %d after: %d inserted, %d deleted, %d updated",
			cli.Count(d.RowsBefore, "row"), d.RowsAfter, d.Inserted, d.Deleted, d.Updated)
	}
	if d.Reason != "" {
		line += " (" + d.Reason + ")"
	}
	fmt.Fprintln(w, term.Printable(line))
	var cells [][]string
	for _, t := range d.Totals {
		cells = append(cells, []string{term.Printable(t.Column), cell(t.Before), cell(t.After), delta(t)})
	}
	if cells != nil {
		term.Table(w, []string{"total of", "before", "after", "change"}, cells,
			[]bool{false, true, true, true})
	}
	if len(d.Rows) > 0 {
		fmt.Fprintln(w)
		printExamples(w, d)
	}
}

func cell(v *string) string {
	if v == nil {
		return ""
	}
	return term.Printable(*v)
}

// delta returns the signed difference of a total, with as many decimals as its values have.
func delta(t api.Total) string {
	before, ok := new(big.Rat).SetString(cell(t.Before))
	after, both := new(big.Rat).SetString(cell(t.After))
	if !ok || !both {
		return ""
	}
	_, a, _ := strings.Cut(*t.Before, ".")
	_, b, _ := strings.Cut(*t.After, ".")
	text := after.Sub(after, before).FloatString(max(len(a), len(b)))
	if after.Sign() > 0 {
		return "+" + text
	}
	return text
}

// printExamples prints each row once, with "old -> new" in the cells that differ.
func printExamples(w io.Writer, d *api.RelationDifference) {
	var names []string
	for _, c := range slices.Concat(d.ColumnsAfter, d.ColumnsBefore) {
		if !slices.Contains(names, c.Name) {
			names = append(names, c.Name)
		}
	}
	value := func(columns []api.Column, row []*string, name string) (string, bool) {
		i := slices.IndexFunc(columns, func(c api.Column) bool { return c.Name == name })
		if i < 0 || i >= len(row) {
			return "", false
		}
		if row[i] == nil {
			return "NULL", true
		}
		return cell(row[i]), true
	}
	var cells [][]string
	for _, r := range d.Rows {
		line := []string{map[bool]string{true: "+", false: "~"}[r.Before == nil]}
		if r.After == nil {
			line[0] = "-"
		}
		for _, name := range names {
			before, was := value(d.ColumnsBefore, r.Before, name)
			after, is := value(d.ColumnsAfter, r.After, name)
			if was && is && before != after {
				after = before + " -> " + after
			} else if !is {
				after = before
			}
			line = append(line, after)
		}
		cells = append(cells, line)
	}
	header := []string{""}
	for _, name := range names {
		header = append(header, term.Printable(name))
	}
	term.Table(w, header, cells, nil)
	if more := d.Inserted + d.Deleted + d.Updated - int64(len(d.Rows)); more > 0 {
		fmt.Fprintf(w, "... and %d more; --show lists more\n", more)
	}
}
