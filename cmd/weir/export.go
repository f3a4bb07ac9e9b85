package main

import (
	"strings"

	"github.com/spf13/cobra"

	"weir/edge/sink"
	"weir/edge/sink/format"
	"weir/internal/cli"
)

// exportFlags holds the flags and the argument of weir export.
type exportFlags struct {
	nodes     []string
	to, name  string
	follow    bool
	asOf      int64
	after     string
	format    string
	separator string
	decimal   string
	csv       format.Options

	position sink.Place // the parsed value of after
	source   string
}

// exportCommand returns weir export, which writes rows and changes to a target of edge/sink.
// Without --follow, it writes the state at one height and exits. The packages of the targets
// document their delivery guarantees.
func (sh *shell) exportCommand() *cobra.Command {
	var f exportFlags
	cmd := &cobra.Command{
		Use:   "export RELATION|QUERY",
		Short: "Write rows to files, databases and queues",
		Long: "Writes all rows of a relation, as of one block: as CSV, NDJSON or Parquet, which weir\n" +
			"load reads again, or into PostgreSQL or Kafka.\n" +
			"\n" +
			"With --follow it goes on with every change. Run the same command again after a stop or a\n" +
			"crash: folders, PostgreSQL and Kafka have each change exactly once. On standard output\n" +
			"each line has its block and index; --after 120,4 goes on behind them.",
		Example: "  weir export usage --to usage.parquet\n" +
			"  weir export usage --to usage.csv --bom --separator \";\" --decimal ,\n" +
			"  weir export \"SELECT meter, total FROM bills WHERE total > 100\" --as-of 120\n" +
			"  weir export usage --to usage/ --follow\n" +
			"  weir export bills --to \"postgres://weir@db/reports?table=bills\" --follow",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			f.source = args[0]
			if err := f.check(cmd.Flags().Changed); err != nil {
				return err
			}
			return sh.runExport(cmd.Context(), &f)
		},
	}
	sh.nodeFlag(cmd, &f.nodes)
	flags := cmd.Flags()
	flags.StringVar(&f.to, "to", "-", "file, folder/, postgres://... or kafka:...; - is standard "+
		"output")
	flags.BoolVar(&f.follow, "follow", false, "go on with the changes of new blocks")
	flags.Int64Var(&f.asOf, "as-of", 0, "write the rows as of this block (default: the newest)")
	flags.StringVar(&f.after, "after", "",
		"on standard output: only the changes behind this block, or block and index")
	flags.StringVar(&f.name, "name", "",
		"name of the export at its target, by which it goes on (default: the relation's)")
	flags.StringVar(&f.format, "format", "",
		"csv, ndjson or parquet (default: by the file's name; csv on standard output)")
	flags.BoolVar(&f.csv.BOM, "bom", false, "begin CSV with a byte-order mark, for Excel")
	flags.StringVar(&f.separator, "separator", ",", "character between the fields of CSV, or tab")
	flags.StringVar(&f.decimal, "decimal", ".", "decimal mark in CSV: . or ,")
	flags.BoolVar(&f.csv.ExcelSafe, "excel-safe", false,
		"put an apostrophe before texts that a spreadsheet would take for a formula")
	return cmd
}

// check validates the flags and derives the parsed fields.
func (f *exportFlags) check(changed func(string) bool) (err error) {
	if strings.TrimSpace(f.source) == "" {
		return cli.Usagef("name a relation, or give a query")
	}
	if f.separator == "tab" {
		f.separator = "\t"
	}
	separator, decimal := []rune(f.separator), []rune(f.decimal)
	if len(separator) != 1 || len(decimal) != 1 {
		return cli.Usagef("--separator and --decimal are one character each")
	}
	f.csv.Separator, f.csv.Decimal = separator[0], decimal[0]
	if changed("as-of") && f.asOf < 1 {
		return cli.Usagef("--as-of is the height of a block, 1 or more")
	}
	if f.after == "" {
		return nil
	}
	if f.position, err = sink.ParsePlace(f.after); err != nil {
		return cli.Usagef("--after: %v", err)
	}
	if f.to != "-" {
		return cli.Usagef("--after belongs to standard output: other targets know where they are")
	}
	if f.asOf > 0 {
		return cli.Usagef("--after and --as-of exclude each other")
	}
	return nil
}

// isQuery distinguishes a query from the name of a relation.
func isQuery(what string) bool {
	words := strings.Fields(what)
	if len(words) < 2 {
		return false
	}
	switch strings.ToUpper(strings.TrimLeft(words[0], "(")) {
	case "SELECT", "WITH", "TABLE", "VALUES":
		return true
	}
	return false
}

// changes reports whether the export writes changes rather than a single state.
func (f *exportFlags) changes() bool { return f.follow || f.after != "" }

// targetName returns the name under which the target stores the export's position.
func (f *exportFlags) targetName() (string, error) {
	switch {
	case f.name != "":
		return f.name, nil
	case isQuery(f.source):
		return "", cli.Usagef("give the export of a query a --name, by which its target knows it again")
	}
	return f.source, nil
}
