package main

import (
	"strings"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/edge/sink"
	"weir/edge/sink/format"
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
	jsonbText bool
	csv       format.Options
	iceberg   icebergFlags

	position sink.Position // the parsed value of after
	source   string
}

// exportCommand returns weir export, which writes rows and changes to a target of edge/sink.
// Without --follow, it writes the state at one height and exits. The packages of the targets
// document their delivery guarantees.
func (sh *shell) exportCommand() *cobra.Command {
	var f exportFlags
	cmd := &cobra.Command{
		Use:   "export RELATION|QUERY",
		Short: "Export rows to files, databases and queues",
		Long: "Exports all rows of a relation as of one block, either to CSV, NDJSON or Parquet,\n" +
			"which weir load can read, or to PostgreSQL or Kafka.\n" +
			"\n" +
			"With --follow it then exports every change. To resume after a stop or a crash, run the\n" +
			"same command again: directories, PostgreSQL and Kafka receive each change exactly once.\n" +
			"On standard output each line includes its block and index; --after 120,4 resumes after\n" +
			"that line.\n" +
			"\n" +
			"With --format iceberg it maintains an Apache Iceberg table, in a directory or on S3, whose\n" +
			"rows weir verify checks against the app hash. S3 needs AWS_ENDPOINT_URL, and credentials\n" +
			"such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. --catalog takes WEIR_CATALOG_TOKEN,\n" +
			"or WEIR_CATALOG_CREDENTIAL as CLIENT_ID:SECRET.",
		Example: "  weir export usage --to usage.parquet\n" +
			"  weir export usage --to usage.csv --bom --separator \";\" --decimal ,\n" +
			"  weir export \"SELECT meter, total FROM bills WHERE total > 100\" --as-of 120\n" +
			"  weir export usage --to usage/ --follow\n" +
			"  weir export usage --to lake/usage --format iceberg\n" +
			"  weir export usage --to s3://lake/usage --format iceberg --follow --every 5m\n" +
			"  weir export bills --to \"postgres://weir@db/reports?table=bills\" --follow",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			f.source = args[0]
			if err := f.check(cmd.Flags().Changed); err != nil {
				return err
			}
			if f.isIceberg() {
				return sh.exportIceberg(cmd.Context(), &f)
			}
			return sh.runExport(cmd.Context(), &f)
		},
	}
	sh.nodeFlag(cmd, &f.nodes)
	flags := cmd.Flags()
	flags.StringVar(&f.to, "to", "-",
		"file, directory/, s3://..., postgres://... or kafka:...; - is standard output")
	flags.BoolVar(&f.follow, "follow", false, "keep exporting the changes of new blocks")
	flags.Int64Var(&f.asOf, "as-of", 0, "write the rows as of this block (default: the newest)")
	flags.StringVar(&f.after, "after", "",
		"for standard output: resume after this BLOCK or BLOCK,INDEX")
	flags.StringVar(&f.name, "name", "",
		"name under which the target stores the export's position (default: the relation's name)")
	flags.StringVar(&f.format, "format", "",
		"csv, ndjson, parquet or iceberg (default: from the file extension; csv on standard output)")
	flags.BoolVar(&f.csv.BOM, "bom", false, "begin CSV with a byte-order mark, for Excel")
	flags.StringVar(&f.separator, "separator", ",", "CSV field separator: one character, or tab")
	flags.StringVar(&f.decimal, "decimal", ".", "decimal mark in CSV: . or ,")
	flags.BoolVar(&f.csv.ExcelSafe, "excel-safe", false,
		"prefix an apostrophe to text that a spreadsheet would treat as a formula")
	flags.BoolVar(&f.jsonbText, "jsonb-as-text", false,
		"write jsonb columns as text, so that JSON can tell a jsonb null from NULL")
	f.iceberg.register(flags)
	cli.Heading(cmd, "CSV", "bom", "separator", "decimal", "excel-safe")
	cli.Heading(cmd, "Iceberg", "trust", "catalog", "every", "file-mib", "snapshots")
	return cmd
}

// check validates the flags and derives the parsed fields.
func (f *exportFlags) check(changed func(string) bool) (err error) {
	if strings.TrimSpace(f.source) == "" {
		return cli.Usagef("a relation or a query is required")
	}
	if err := f.checkIceberg(changed); err != nil {
		return err
	}
	if f.separator == "tab" {
		f.separator = "\t"
	}
	separator, decimal := []rune(f.separator), []rune(f.decimal)
	if len(separator) != 1 || len(decimal) != 1 {
		return cli.Usagef("--separator and --decimal must be one character each")
	}
	f.csv.Separator, f.csv.Decimal = separator[0], decimal[0]
	if changed("as-of") && f.asOf < 1 {
		return cli.Usagef("--as-of must be a block height of at least 1")
	}
	if f.after == "" {
		return nil
	}
	if f.position, err = sink.ParsePosition(f.after); err != nil {
		return cli.Usagef("--after: %v", err)
	}
	if f.to != "-" {
		return cli.Usagef("--after applies only to standard output: other targets store their own " +
			"position")
	}
	if f.asOf > 0 {
		return cli.Usagef("--after and --as-of cannot be used together")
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
		return "", cli.Usagef("exporting a query requires --name, under which the target stores its " +
			"position")
	}
	return f.source, nil
}
