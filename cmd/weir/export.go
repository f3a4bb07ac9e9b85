package main

import (
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"weir/cmd/internal/cli"
	"weir/cmd/internal/exporter"
	"weir/lake/export"
)

// exportCommand returns weir export, which writes rows and changes to a target of edge/sink.
// Without --follow, it writes the state at one height and exits. The packages of the targets
// document their delivery guarantees.
func exportCommand(sh *shell) *cobra.Command {
	f := exporter.Export{Shell: &sh.Shell, Connect: sh.connect, TrustRoot: exportTrust, Sinks: sinks}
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
			f.Source = args[0]
			return f.Run(cmd.Context(), cmd.Flags().Changed)
		},
	}
	sh.nodeFlag(cmd, &f.Nodes)
	sh.staleFlag(cmd)
	flags := cmd.Flags()
	flags.StringVar(&f.To, "to", "-",
		"file, directory/, s3://..., postgres://... or kafka:...; - is standard output")
	flags.BoolVar(&f.Follow, "follow", false, "keep exporting the changes of new blocks")
	flags.Int64Var(&f.AsOf, "as-of", 0, "write the rows as of this block (default: the newest)")
	flags.StringVar(&f.After, "after", "",
		"for standard output: resume after this BLOCK or BLOCK,INDEX")
	flags.StringVar(&f.Name, "name", "",
		"name under which the target stores the export's position (default: the relation's name)")
	flags.StringVar(&f.Format, "format", "",
		"csv, ndjson, parquet or iceberg (default: from the file extension; csv on standard output)")
	flags.BoolVar(&f.CSV.BOM, "bom", false, "begin CSV with a byte-order mark, for Excel")
	flags.StringVar(&f.Separator, "separator", ",", "CSV field separator: one character, or tab")
	flags.StringVar(&f.Decimal, "decimal", ".", "decimal mark in CSV: . or ,")
	flags.BoolVar(&f.CSV.ExcelSafe, "excel-safe", false,
		"prefix an apostrophe to text that a spreadsheet would treat as a formula")
	flags.BoolVar(&f.JSONBAsText, "jsonb-as-text", false,
		"write jsonb columns as text, so that JSON can tell a jsonb null from NULL")
	flags.BoolVar(&f.KeepColumns, "keep-columns", false,
		"continue a target without the columns that were added after it began")
	icebergFlags(flags, &f.Iceberg)
	cli.Heading(cmd, "CSV", "bom", "separator", "decimal", "excel-safe")
	cli.Heading(cmd, "Iceberg", "trust", "catalog", "every", "file-mib", "snapshots",
		"disclose-hidden")
	return cmd
}

func icebergFlags(flags *pflag.FlagSet, f *exporter.Iceberg) {
	flags.StringVar(&f.Trust, "trust", "",
		"verify headers from this genesis.json or HEIGHT:HASH while exporting")
	flags.StringVar(&f.Catalog, "catalog", "",
		"also commit to this REST catalog, as in https://HOST/PATH?table=lake.usage")
	flags.DurationVar(&f.Every, "every", time.Minute,
		"with --follow: time between two snapshots")
	flags.IntVar(&f.FileMiB, "file-mib", export.DefaultFileBytes>>20,
		"approximate size of a data file before compression")
	flags.IntVar(&f.Snapshots, "snapshots", export.DefaultSnapshots,
		"number of snapshots to keep")
	flags.BoolVar(&f.DiscloseHidden, "disclose-hidden", false,
		"allow rejected rows, dropped columns and hidden keys in proofs/")
}
