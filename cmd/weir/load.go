package main

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"weir/client"
	"weir/client/detect"
	"weir/client/load"
	"weir/cmd/internal/cli"
)

// loadFlags holds the flags of weir load.
type loadFlags struct {
	nodes                []string
	key, role, writer    string
	batch, inFlight      int
	end                  bool
	format, bad          string
	maxBad               string
	file                 detect.Options
	header               int
	skipFirst, skipLast  int
	round, trustFormulas bool
	types                []string
	complete             bool
	resume               load.Resume
	seal                 []string
	sheet                string
	follow               bool
	create, yes          bool
	primaryKey           []string
	watermark            string
	onConflict           string
}

// loadCommand returns weir load. It converts its flags to a load.Job, which reads the files, and
// prints the results.
func loadCommand(sh *shell) *cobra.Command {
	var f loadFlags
	cmd := &cobra.Command{
		Use:   "load RELATION FILE...",
		Short: "Sign the rows of files and load them into a stream or a table",
		Long: "Loads CSV, JSON, Excel workbooks (.xlsx) and Parquet files in signed batches. A\n" +
			"header names the columns; with --header 0, the fields fill them in order.\n" +
			"Each row is loaded exactly once: if a load was interrupted\n" +
			"or the file has grown, run the same command again to load the rest. A file is recognised\n" +
			"by its contents, not by its name. Compressed files (gzip, zstd, bzip2, zip) are\n" +
			"decompressed. - is standard input, which is read to its end first.\n" +
			"\n" +
			"The separator, header, date order and decimal mark are detected. An ambiguous\n" +
			"file is refused, and the message names the flag to set. Files up to 64 MiB are validated\n" +
			"completely before anything is sent. A value is stored exactly, or its row is bad,\n" +
			"unless --round allows rounding.\n" +
			"\n" +
			"--create creates the stream for the first file if it does not exist, after showing the\n" +
			"statement and asking for confirmation. With --primary-key it creates a table.\n" +
			"--follow keeps loading rows as they are appended to the files, until Ctrl-C.\n" +
			"--seal encrypts a column before it is sent. Only its recipients can open it.",
		Example: "  weir load flights flights.csv --writer p0 --close\n" +
			"  weir load usage meters.xlsx --create\n" +
			"  weir load customers customers.csv --create --primary-key id\n" +
			"  weir load orders orders.json --create --type \"total=numeric(12,2)\" --round\n" +
			"  weir load customers changed.csv --on-conflict replace\n" +
			"  weir load readings today.ndjson --key meter7 --role meters --writer meter7\n" +
			"  weir load readings january.csv february.csv.gz march.parquet\n" +
			"  weir load readings '2026-*.csv.gz'\n" +
			"  weir load log /var/log/plant.csv --follow\n" +
			"  weir load readings export.csv --dates dmy --ignore remarks --bad aside\n" +
			"  weir load bills bills.csv --seal \"price numeric(12,2)=recipients.txt\"",
		Args: cobra.MinimumNArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			return runLoad(sh, cmd, f, args[0], args[1:])
		},
	}
	sh.nodeFlag(cmd, &f.nodes)
	set := cmd.Flags()
	set.StringVar(&f.key, "key", "weir", "name of the key in the home to sign with")
	set.StringVar(&f.role, "role", "weir", "role to sign as")
	set.StringVar(&f.writer, "writer", "",
		"name of the producer within the role (default: the key's name)")
	set.IntVar(&f.batch, "batch", client.DefaultBatchRows, "maximum rows per batch, 1 to 8192")
	set.IntVar(&f.inFlight, "in-flight", client.DefaultInFlight,
		"batches sent without waiting for an answer, 1 to 64")
	set.BoolVar(&f.end, "close", false,
		"declare at the end that this producer will send no more rows")
	set.StringVar(&f.format, "format", "",
		"format of text files: csv, ndjson or json (default: from the file extension)")
	createFlags(cmd, &f)
	set.StringVar(&f.onConflict, "on-conflict", "refuse",
		"action for a duplicate key: refuse the row as a bad row, or replace the existing one")
	set.BoolVar(&f.follow, "follow", false,
		"keep loading rows that are appended to the files, until Ctrl-C")
	dialectFlags(cmd, &f)
	set.BoolVar(&f.complete, "finished", false,
		"load an unterminated last line even if the file was just modified, or is followed")
	set.BoolVar(&f.resume.Again, "again", false, "load the file a second time")
	set.BoolVar(&f.resume.New, "new", false,
		"load the whole file even if it begins like one that was loaded before")
	set.IntVar(&f.resume.FromLine, "from-line", 0, "like --new, but start at this line")
	set.IntVar(&f.skipLast, "skip-last", -1, "number of lines to skip at the end of the file, such "+
		"as a total (default: none, but refuse a file that seems to end with a total or remarks)")
	set.StringArrayVar(&f.seal, "seal", nil, "column to seal, with the type of its values and "+
		"its recipients: \"price numeric(12,2)=age1...,FILE\"")
	loadHeadings(cmd)
	return cmd
}

func loadHeadings(cmd *cobra.Command) {
	cli.Heading(cmd, "File format", "format", "encoding", "separator", "header", "sheet",
		"skip-first", "skip-last", "empty-rows", "trust-formulas", "ignore")
	cli.Heading(cmd, "Values", "decimal", "dates", "zone", "null", "unit", "round", "seal")
	cli.Heading(cmd, "Bad rows", "bad", "max-bad", "on-conflict")
	cli.Heading(cmd, "Creating the relation", "create", "primary-key", "type", "watermark", "yes")
	cli.Heading(cmd, "Signing and sending", "key", "role", "writer", "batch", "in-flight")
}

// createFlags adds the flags that create a relation for a file.
func createFlags(cmd *cobra.Command, f *loadFlags) {
	set := cmd.Flags()
	set.BoolVar(&f.create, "create", false,
		"create the stream for the first file if it does not exist")
	set.StringSliceVar(&f.primaryKey, "primary-key", nil,
		"with --create: create a table with these columns as its key")
	set.StringArrayVar(&f.types, "type", nil,
		"with --create: the type of a column, such as \"price=numeric(12,2)\"")
	set.StringVar(&f.watermark, "watermark", "",
		"with --create: the event time column and its delay, such as \"at=5 minutes\"")
	set.BoolVar(&f.yes, "yes", false, "with --create: do not ask")
}

// dialectFlags adds the flags that specify the format of a file and the handling of bad rows.
func dialectFlags(cmd *cobra.Command, f *loadFlags) {
	set := cmd.Flags()
	set.StringVar(&f.bad, "bad", "refuse",
		"action for bad rows: refuse the file, or set them aside in FILE.bad.csv and load the others")
	set.StringVar(&f.maxBad, "max-bad", "", "with --bad aside: refuse the file if there are "+
		"more bad rows than this, such as 100 or 1%")
	set.BoolVar(&f.round, "round", false,
		"let columns round values or drop their time of day, instead of treating the row as bad")
	set.IntVar(&f.header, "header", -1,
		"line number of the header, or 0 if there is none (default: detected)")
	set.IntVar(&f.skipFirst, "skip-first", -1, "number of lines to skip below the header, such as "+
		"units (default: none, but refuse a file that seems to have units there)")
	set.BoolVar(&f.trustFormulas, "trust-formulas", false,
		"load the stored values of formulas even if the workbook says that they are not calculated")
	set.StringVar(&f.file.Encoding, "encoding", "",
		"encoding of the file, such as windows-1252 (default: UTF-8, or as its byte-order mark says)")
	set.StringVar(&f.file.Separator, "separator", "", "field separator: one character, or tab")
	set.StringVar(&f.file.Decimal, "decimal", "", "decimal mark of numbers: . or ,")
	set.StringVar(&f.file.Dates, "dates", "", "order of dates such as 03/04/2026: dmy, mdy or ymd")
	set.StringVar(&f.file.Zone, "zone", "",
		"time zone of timestamps without one, such as Europe/Berlin; with --create, their "+
			"columns become timestamptz")
	set.StringSliceVar(&f.file.Ignore, "ignore", nil, "columns of the file to skip")
	set.StringSliceVar(&f.file.Null, "null", nil, "strings that mean NULL, such as NA,-")
	set.StringSliceVar(&f.file.Unit, "unit", nil, "units to strip from numbers, such as € or kWh")
	set.StringVar(&f.sheet, "sheet", "",
		"sheet of a workbook (default: the only one with a matching header)")
	set.StringVar(&f.file.EmptyRows, "empty-rows", "",
		"action for lines with only separators: skip, or null to load rows of NULLs")
}

// check validates the flags against each other and against the file arguments.
func (f *loadFlags) check(files []string) error {
	if f.bad != "refuse" && f.bad != "aside" {
		return cli.Usagef("--bad must be refuse or aside, not %q", f.bad)
	}
	if err := f.file.Check(); err != nil {
		return cli.Usage(err)
	}
	if f.skipFirst < -1 || f.skipLast < -1 || f.resume.FromLine < 0 || f.header < -1 {
		return cli.Usagef("--header, --skip-first, --skip-last and --from-line must not be negative")
	}
	if f.follow && (f.end || f.skipLast > 0 || slices.Contains(files, load.Stdin)) {
		return cli.Usagef("--follow cannot be used with --close, --skip-last or standard input")
	}
	if f.yes && !f.create {
		return cli.Usagef("--yes can only be used with --create")
	}
	if f.primaryKey != nil && !f.create {
		return cli.Usagef("--primary-key can only be used with --create")
	}
	if f.types != nil && !f.create {
		return cli.Usagef("--type can only be used with --create")
	}
	if f.watermark != "" && (!f.create || f.primaryKey != nil) {
		return cli.Usagef("--watermark can only be used with --create, and not with --primary-key")
	}
	if f.onConflict != "refuse" && f.onConflict != "replace" {
		return cli.Usagef("--on-conflict must be refuse or replace, not %q", f.onConflict)
	}
	if len(files) > 1 && f.resume.FromLine > 0 {
		return cli.Usagef("--from-line can only be used with a single file")
	}
	if !slices.Contains([]string{"", "csv", "ndjson", "json", "xlsx", "parquet"}, f.format) {
		return cli.Usagef("--format must be csv, ndjson, json, xlsx or parquet, not %q", f.format)
	}
	if f.maxBad != "" && f.bad != "aside" {
		return cli.Usagef("--max-bad can only be used with --bad aside")
	}
	return nil
}

func runLoad(sh *shell, cmd *cobra.Command, f loadFlags, relation string, patterns []string) error {
	if err := f.check(patterns); err != nil {
		return err
	}
	names, err := load.Expand(patterns)
	if err != nil && (!f.follow || f.create) { // with --follow, files may appear later
		return err
	}
	job, err := loadJob(sh, cmd, f, relation)
	if err != nil {
		return err
	}
	defer job.Client.Close()
	if f.create {
		if err := createRelation(sh, cmd, job, names[0], f.yes); err != nil {
			return fmt.Errorf("%s: %w", names[0], err)
		}
	}
	if f.follow {
		res, err := job.Follow(cmd.Context(), patterns)
		if err != nil {
			return err
		}
		return reportLoad(sh, res, "")
	}
	if len(names) > 1 {
		job.Progress = load.NewProgress(sh.err, load.SizeOf(names))
		defer job.Progress.Finish()
	}
	var rejected error
	for i, file := range names {
		job.Close = f.end && i == len(names)-1
		res, err := job.Run(cmd.Context(), file)
		if err != nil && cmd.Context().Err() != nil {
			return fmt.Errorf("%s: %w; run the same command again to load the rest", file, err)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		name := ""
		if len(names) > 1 {
			name = file
		}
		rejected = errors.Join(rejected, reportLoad(sh, res, name))
	}
	return rejected
}

// loadJob converts the flags to a job.
func loadJob(
	sh *shell, cmd *cobra.Command, f loadFlags, relation string,
) (job load.Job, err error) {
	var maxBad load.Tolerance
	if f.maxBad != "" {
		if maxBad, err = load.ParseTolerance(f.maxBad); err != nil {
			return job, cli.Usagef("--max-bad: %v", err)
		}
	}
	seals, err := load.ParseSeals(f.seal)
	if err != nil {
		return job, cli.Usage(err)
	}
	types, err := load.ParseColumnTypes(f.types)
	if err != nil {
		return job, cli.Usage(err)
	}
	home, err := sh.homeDir()
	if err != nil {
		return job, err
	}
	key, err := sh.loadKey(f.key)
	if err != nil {
		return job, err
	}
	c, err := sh.connect(f.nodes...)
	if err != nil {
		return job, cli.Usage(err)
	}
	if f.writer == "" {
		f.writer = c.Producer(cmd.Context(), key, f.role, f.key)
	}
	f.file.Header, f.file.NoHeader = max(f.header, 0), f.header == 0
	return load.Job{
		Client: c, Batch: f.batch, Format: f.format, SkipBad: f.bad == "aside", In: sh.in,
		Complete: f.complete, Out: sh.err, Seal: seals, Home: home,
		Key: f.primaryKey, Watermark: f.watermark,
		Writer: client.WriterConfig{
			Key: key, Role: f.role, Writer: f.writer, Relation: relation, InFlight: f.inFlight,
			Replace: f.onConflict == "replace",
		},
		File: load.FileConfig{
			Options: f.file, SkipLast: f.skipLast, MaxBad: maxBad, Resume: f.resume, Sheet: f.sheet,
			SkipFirst: f.skipFirst, Round: f.round, TrustFormulas: f.trustFormulas, Types: types,
		},
	}, nil
}

// createRelation creates a stream or table for a file unless it exists, after confirmation.
func createRelation(sh *shell, cmd *cobra.Command, job load.Job, file string, yes bool) error {
	if file == load.Stdin {
		return cli.Usagef("--create cannot read standard input: save it as a file first")
	}
	sql, notes, err := job.Statement(cmd.Context(), file)
	if sql == "" || err != nil {
		return err
	}
	fmt.Fprintln(sh.err, sql+";")
	for _, n := range notes {
		fmt.Fprintln(sh.err, "--", n)
	}
	if !yes {
		kind := "stream"
		if len(job.Key) > 0 {
			kind = "table"
		}
		if agreed, err := sh.confirm("Create this " + kind + "?"); err != nil {
			return err
		} else if !agreed {
			return fmt.Errorf("the %s was not created: run the statement with your changes, then load the "+
				"file", kind)
		}
	}
	signer, err := job.Client.NewSigner(cmd.Context(), job.Writer.Key, job.Writer.Role)
	if err != nil {
		return err
	}
	_, err = signer.Exec(cmd.Context(), sql)
	return err
}

// reportLoad prints the result of loading a file, prefixed by its name unless that is empty. It
// returns an error if rows were rejected.
func reportLoad(sh *shell, res *load.Result, file string) error {
	if file != "" && !sh.json() {
		fmt.Fprintf(sh.out, "%s: ", file)
	}
	if err := sh.print(res, func() { printLoadResult(sh.out, res) }); err != nil {
		return err
	}
	if res.Rejected > 0 {
		return cli.Silent(fmt.Errorf("%s were rejected", cli.Count(int(res.Rejected), "row")))
	}
	return nil
}

func printLoadResult(out io.Writer, res *load.Result) {
	switch {
	case res.Rows > 0:
		fmt.Fprintf(out, "%s committed by block %d in %.1f s",
			cli.Count(int(res.Rows-res.Rejected), "row"), res.Height, res.Seconds)
	case res.Skipped == 1:
		fmt.Fprint(out, "its only row is already loaded")
	case res.Skipped > 0:
		fmt.Fprintf(out, "all %d rows are already loaded", res.Skipped)
	default:
		fmt.Fprint(out, "no rows to load")
	}
	if rejected := res.RejectedRows(res.Relation); rejected != "" {
		fmt.Fprint(out, "; ", rejected)
	}
	if res.Rows > 0 && res.Skipped > 0 {
		were := "were"
		if res.Skipped == 1 {
			were = "was"
		}
		fmt.Fprintf(out, "; %d %s already loaded", res.Skipped, were)
	}
	if res.Aside > 0 {
		fmt.Fprintf(out, "; %s put into %s", cli.Count(res.Aside, "bad row"), res.BadFile)
	}
	fmt.Fprintln(out)
	if res.Waits > 0 {
		fmt.Fprintf(out, "line %d was not loaded: it has no line end and may be incomplete; load "+
			"the file again later, or use --finished\n", res.Waits)
	}
	for _, line := range res.LateRows(res.Relation) {
		fmt.Fprintln(out, line)
	}
}
