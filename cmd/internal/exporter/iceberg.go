package exporter

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"time"

	"weir/client/api"
	"weir/cmd/internal/cli"
	"weir/internal/objstore"
	"weir/internal/term"
	"weir/lake/export"
	"weir/lake/iceberg"
)

// Iceberg holds the flags that apply only to Iceberg tables.
type Iceberg struct {
	Trust, Catalog     string
	Every              time.Duration
	FileMiB, Snapshots int
	DiscloseHidden     bool
}

func (x *Export) isIceberg() bool {
	return x.Format == "iceberg" || x.Format == "" && objstore.IsS3(x.To)
}

// checkIceberg validates the flags that depend on whether the target is an Iceberg table.
func (x *Export) checkIceberg(changed func(string) bool) error {
	if !x.isIceberg() {
		for _, name := range []string{
			"trust", "catalog", "every", "file-mib", "snapshots", "disclose-hidden",
		} {
			if changed(name) {
				return cli.Usagef("--%s applies only to --format iceberg", name)
			}
		}
		if objstore.IsS3(x.To) {
			return cli.Usagef("only --format iceberg can be written to S3")
		}
		return nil
	}
	for _, name := range []string{
		"after", "name", "bom", "separator", "decimal", "excel-safe", "jsonb-as-text", "keep-columns",
	} {
		if changed(name) {
			return cli.Usagef("--%s does not apply to --format iceberg", name)
		}
	}
	switch o := x.Iceberg; {
	case cli.IsQuery(x.Source):
		return cli.Usagef("the app hash does not cover the result of a query: create a materialized " +
			"view, and export that")
	case x.To == "-", schemePrefix.MatchString(x.To) && !objstore.IsS3(x.To):
		return cli.Usagef("--format iceberg needs --to with a directory or s3://BUCKET/PREFIX")
	case o.Every <= 0, changed("every") && !x.Follow:
		return cli.Usagef("--every needs --follow and a positive duration, such as 30s")
	case o.FileMiB < 1 || o.FileMiB > export.MaxFileBytes>>20:
		return cli.Usagef("--file-mib must be between 1 and %d", export.MaxFileBytes>>20)
	case o.Snapshots < 1 || o.Snapshots > export.MaxSnapshots:
		return cli.Usagef("--snapshots must be between 1 and %d", export.MaxSnapshots)
	case x.Follow && x.AsOf > 0:
		return cli.Usagef("export with --as-of first, and then with --follow")
	}
	return nil
}

func (x *Export) exportIceberg(ctx context.Context) (err error) {
	e := &export.Exporter{
		Relation: x.Source, FileBytes: x.Iceberg.FileMiB << 20, Snapshots: x.Iceberg.Snapshots,
		DiscloseHidden: x.Iceberg.DiscloseHidden,
	}
	if e.Store, err = objstore.Open(x.To); err != nil {
		return cli.Usage(err)
	}
	if x.Iceberg.Catalog != "" {
		if e.Catalog, err = iceberg.OpenCatalog(x.Iceberg.Catalog, os.Getenv); err != nil {
			return cli.Usagef("--catalog: %v", err)
		}
	}
	if x.Iceberg.Trust != "" {
		if e.Trust, err = x.TrustRoot(x.Iceberg.Trust); err != nil {
			return err
		}
	}
	if e.Client, err = x.Connect(x.Nodes...); err != nil {
		return cli.Usage(err)
	}
	defer e.Client.Close()
	for first := true; ; first = false {
		switch err := x.syncIceberg(ctx, e, first); {
		case !x.Follow:
			return err
		case err == nil, ctx.Err() != nil:
		case first || !isTransientExport(err): // fail fast on a wrong address
			return err
		default:
			x.Shell.Logf("%s; trying again in %s", term.Printable(err.Error()), x.Iceberg.Every)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(x.Iceberg.Every):
		}
	}
}

// isTransientExport reports whether an error comes from an outage or from the current block.
func isTransientExport(err error) bool {
	if e, ok := errors.AsType[*api.Error](err); ok {
		return e.Status >= http.StatusInternalServerError || e.Status == http.StatusTooManyRequests ||
			e.SQLState == "55000" || e.SQLState == "22023" || e.SQLState == api.StateStale
	}
	_, network := errors.AsType[*net.OpError](err)
	return network || errors.Is(err, objstore.ErrUnavailable) || errors.Is(err, io.EOF) ||
		errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, context.DeadlineExceeded)
}

// syncIceberg brings the table up to date, and reports that if it is news.
func (x *Export) syncIceberg(ctx context.Context, e *export.Exporter, first bool) error {
	start := time.Now()
	done, shown := uint64(0), start
	e.Progress = func(rows uint64) { // no bar, because the size of a table is unknown
		if done += rows; time.Since(shown) >= 2*time.Second {
			x.Shell.Logf("%d rows so far", done)
			shown = time.Now()
		}
	}
	res, err := e.Sync(ctx, x.AsOf)
	if err != nil || !first && !res.Committed {
		return err
	}
	return x.Shell.Print(struct {
		To string `json:"to"`
		*export.Result
		Seconds float64 `json:"seconds"`
	}{x.To, res, time.Since(start).Seconds()}, func() {
		if res.Committed {
			fmt.Fprintf(x.Shell.Out, "%s written to %s, which has %s as of block %d\n",
				cli.Count(res.Rows, "row"), x.To, cli.Count(res.TotalRows, "row"), res.Height)
		} else {
			fmt.Fprintf(x.Shell.Out, "no changes for %s since block %d\n", x.To, res.Height)
		}
		for _, w := range res.Warnings {
			x.Shell.Logf("WARNING: %s", term.Printable(w))
		}
	})
}
