package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/spf13/pflag"

	"weir/client/api"
	"weir/cmd/internal/cli"
	"weir/internal/objstore"
	"weir/internal/term"
	"weir/lake/export"
	"weir/lake/iceberg"
)

// icebergFlags holds the flags of weir export that apply only to Iceberg tables.
type icebergFlags struct {
	trust, catalog     string
	every              time.Duration
	fileMiB, snapshots int
}

func (f *icebergFlags) register(flags *pflag.FlagSet) {
	flags.StringVar(&f.trust, "trust", "",
		"verify headers from this genesis.json or HEIGHT:HASH while exporting")
	flags.StringVar(&f.catalog, "catalog", "",
		"also commit to this REST catalog, as in https://HOST/PATH?table=lake.usage")
	flags.DurationVar(&f.every, "every", time.Minute,
		"with --follow: time between two snapshots")
	flags.IntVar(&f.fileMiB, "file-mib", export.DefaultFileBytes>>20,
		"approximate size of a data file before compression")
	flags.IntVar(&f.snapshots, "snapshots", export.DefaultSnapshots,
		"number of snapshots to keep")
}

func (f *exportFlags) isIceberg() bool {
	return f.format == "iceberg" || f.format == "" && objstore.IsS3(f.to)
}

// checkIceberg validates the flags that depend on whether the target is an Iceberg table.
func (f *exportFlags) checkIceberg(changed func(string) bool) error {
	if !f.isIceberg() {
		for _, name := range []string{"trust", "catalog", "every", "file-mib", "snapshots"} {
			if changed(name) {
				return cli.Usagef("--%s applies only to --format iceberg", name)
			}
		}
		if objstore.IsS3(f.to) {
			return cli.Usagef("only --format iceberg can be written to S3")
		}
		return nil
	}
	for _, name := range []string{
		"after", "name", "bom", "separator", "decimal", "excel-safe", "jsonb-as-text",
	} {
		if changed(name) {
			return cli.Usagef("--%s does not apply to --format iceberg", name)
		}
	}
	switch o := f.iceberg; {
	case isQuery(f.source):
		return cli.Usagef("the app hash does not cover the result of a query: create a materialized " +
			"view, and export that")
	case f.to == "-", schemePrefix.MatchString(f.to) && !objstore.IsS3(f.to):
		return cli.Usagef("--format iceberg needs --to with a directory or s3://BUCKET/PREFIX")
	case o.every <= 0, changed("every") && !f.follow:
		return cli.Usagef("--every needs --follow and a positive duration, such as 30s")
	case o.fileMiB < 1 || o.fileMiB > export.MaxFileBytes>>20:
		return cli.Usagef("--file-mib must be between 1 and %d", export.MaxFileBytes>>20)
	case o.snapshots < 1 || o.snapshots > export.MaxSnapshots:
		return cli.Usagef("--snapshots must be between 1 and %d", export.MaxSnapshots)
	case f.follow && f.asOf > 0:
		return cli.Usagef("export with --as-of first, and then with --follow")
	}
	return nil
}

func (sh *shell) exportIceberg(ctx context.Context, f *exportFlags) (err error) {
	e := &export.Exporter{
		Relation: f.source, FileBytes: f.iceberg.fileMiB << 20, Snapshots: f.iceberg.snapshots,
	}
	if e.Store, err = objstore.Open(f.to); err != nil {
		return cli.Usage(err)
	}
	if f.iceberg.catalog != "" {
		if e.Catalog, err = iceberg.OpenCatalog(f.iceberg.catalog, os.Getenv); err != nil {
			return cli.Usagef("--catalog: %v", err)
		}
	}
	if f.iceberg.trust != "" {
		if e.Trust, err = exportTrust(f.iceberg.trust); err != nil {
			return err
		}
	}
	if e.Client, err = sh.connect(f.nodes...); err != nil {
		return cli.Usage(err)
	}
	defer e.Client.Close()
	for first := true; ; first = false {
		switch err := sh.syncIceberg(ctx, e, f, first); {
		case !f.follow:
			return err
		case err == nil, ctx.Err() != nil:
		case first || !isTransientExport(err): // fail fast on a wrong address
			return err
		default:
			sh.logf("%s; trying again in %s", term.Printable(err.Error()), f.iceberg.every)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(f.iceberg.every):
		}
	}
}

// isTransientExport reports whether an error comes from an outage or from the current block.
func isTransientExport(err error) bool {
	if e, ok := errors.AsType[*api.Error](err); ok {
		return e.Status >= http.StatusInternalServerError || e.Status == http.StatusTooManyRequests ||
			e.SQLState == "55000" || e.SQLState == "22023"
	}
	_, network := errors.AsType[*net.OpError](err)
	return network || errors.Is(err, objstore.ErrUnavailable) || errors.Is(err, io.EOF) ||
		errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, context.DeadlineExceeded)
}

// syncIceberg brings the table up to date, and reports that if it is news.
func (sh *shell) syncIceberg(
	ctx context.Context, e *export.Exporter, f *exportFlags, first bool,
) error {
	start := time.Now()
	done, shown := uint64(0), start
	e.Progress = func(rows uint64) { // no bar, because the size of a table is unknown
		if done += rows; time.Since(shown) >= 2*time.Second {
			sh.logf("%d rows so far", done)
			shown = time.Now()
		}
	}
	res, err := e.Sync(ctx, f.asOf)
	if err != nil || !first && !res.Committed {
		return err
	}
	return sh.print(struct {
		To string `json:"to"`
		*export.Result
		Seconds float64 `json:"seconds"`
	}{f.to, res, time.Since(start).Seconds()}, func() {
		if res.Committed {
			fmt.Fprintf(sh.out, "%s written to %s, which has %s as of block %d\n", countRows(res.Rows), f.to,
				countRows(res.TotalRows), res.Height)
		} else {
			fmt.Fprintf(sh.out, "no changes for %s since block %d\n", f.to, res.Height)
		}
		for _, w := range res.Warnings {
			sh.logf("WARNING: %s", term.Printable(w))
		}
	})
}

func countRows(n int64) string {
	if n == 1 {
		return "1 row"
	}
	return fmt.Sprintf("%d rows", n)
}
