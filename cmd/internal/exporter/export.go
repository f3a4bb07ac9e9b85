package exporter

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/client/changes"
	"weir/client/verify/comet"
	"weir/cmd/internal/cli"
	"weir/edge/sink"
	"weir/edge/sink/format"
	"weir/internal/term"
)

// Export is one run of weir export. Most fields are the values of flags.
type Export struct {
	Source             string // a relation or a query
	Nodes              []string
	To, Name           string
	Follow             bool
	AsOf               int64
	After              string
	Format             string
	Separator, Decimal string
	JSONBAsText        bool
	KeepColumns        bool
	CSV                format.Options
	Iceberg            Iceberg

	Shell     *cli.Shell
	Connect   func(nodes ...string) (*client.Client, error)
	TrustRoot func(flag string) (*comet.Root, error)
	Sinks     map[string]sink.Open // by address scheme

	position sink.Position // the parsed value of After
}

// Run validates the flags and exports. changed reports whether a flag was given.
func (x *Export) Run(ctx context.Context, changed func(flag string) bool) error {
	if err := x.check(changed); err != nil {
		return err
	}
	if x.isIceberg() {
		return x.exportIceberg(ctx)
	}
	return x.runExport(ctx)
}

// check validates the flags and derives the parsed fields.
func (x *Export) check(changed func(string) bool) (err error) {
	if strings.TrimSpace(x.Source) == "" {
		return cli.Usagef("a relation or a query is required")
	}
	if err := x.checkIceberg(changed); err != nil {
		return err
	}
	if x.Separator == "tab" {
		x.Separator = "\t"
	}
	separator, decimal := []rune(x.Separator), []rune(x.Decimal)
	if len(separator) != 1 || len(decimal) != 1 {
		return cli.Usagef("--separator and --decimal must be one character each")
	}
	x.CSV.Separator, x.CSV.Decimal = separator[0], decimal[0]
	if changed("as-of") && x.AsOf < 1 {
		return cli.Usagef("--as-of must be a block height of at least 1")
	}
	if x.After == "" {
		return nil
	}
	if x.position, err = sink.ParsePosition(x.After); err != nil {
		return cli.Usagef("--after: %v", err)
	}
	if x.To != "-" {
		return cli.Usagef("--after applies only to standard output: other targets store their own " +
			"position")
	}
	if x.AsOf > 0 {
		return cli.Usagef("--after and --as-of cannot be used together")
	}
	return nil
}

// changes reports whether the export writes changes rather than a single state.
func (x *Export) changes() bool { return x.Follow || x.After != "" }

// targetName returns the name under which the target stores the export's position.
func (x *Export) targetName() (string, error) {
	switch {
	case x.Name != "":
		return x.Name, nil
	case cli.IsQuery(x.Source):
		return "", cli.Usagef("exporting a query requires --name, under which the target stores its " +
			"position")
	}
	return x.Source, nil
}

// exportResult is the summary of an export, for --output json.
type exportResult struct {
	To      string  `json:"to"`
	Height  int64   `json:"height"`
	Rows    int64   `json:"rows"` // rows or changes
	Seconds float64 `json:"seconds"`
}

func (x *Export) runExport(ctx context.Context) error {
	to, what, err := x.openExportTarget(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = to.Close() }() // everything that matters is already committed
	c, err := x.Connect(x.Nodes...)
	if err != nil {
		return cli.Usage(err)
	}
	defer c.Close()
	feed := changes.Feed{Relation: x.Source}
	if cli.IsQuery(x.Source) {
		feed.Relation, feed.Query = "", x.Source
	}
	if x.AsOf == 0 && !x.Follow { // it is going to name a height, which is never stale
		if err := changes.CheckFresh(ctx, c, feed); err != nil {
			return err
		}
	}
	st, err := c.Status(ctx) // fail fast on a wrong address; later errors are retried
	if err != nil {
		return err
	}
	newest := cmp.Or(x.AsOf, max(st.Height, x.position.Height))
	feed.From = changes.Position{Height: newest, Snapshot: true}
	if !x.Follow {
		feed.UpTo = newest
	}
	start, res := time.Now(), exportResult{To: what}
	o := sink.Options{
		Retry: x.Follow, Log: x.Shell.Logf, JSONBAsText: x.JSONBAsText, KeepColumns: x.KeepColumns,
		Committed: func(at sink.Position, rows int64) { res.Height, res.Rows = at.Height, res.Rows+rows },
	}
	var bar *term.Progress // only for the initial snapshot: changes have no known total
	if what != "" && !x.Follow {
		o.Written = func(part *sink.Chunk) {
			if !part.Snapshot {
				return
			}
			if bar == nil {
				bar = term.NewProgress(x.Shell.Err, "rows", estimateRows(ctx, c, feed.Relation))
			}
			bar.Add(uint64(len(part.Changes.Changes)))
		}
	}
	err = sink.Run(ctx, c, feed, to, o)
	if apiErr, ok := errors.AsType[*api.Error](err); ok && apiErr.SQLState == "0A000" && !x.changes() {
		feed.UpTo = newest
		err = sink.Put(ctx, c, feed, to, o)
	}
	if bar != nil {
		bar.Finish()
	}
	res.Seconds = time.Since(start).Seconds()
	return x.finishExport(ctx, err, &res)
}

// finishExport prints the summary. Ctrl-C is the normal way to stop --follow, so it is no error.
func (x *Export) finishExport(ctx context.Context, err error, res *exportResult) error {
	if stopped := ctx.Err() != nil && x.Follow; err != nil && !stopped {
		return err
	} else if stopped && res.To == "" {
		if res.Height > 0 {
			x.Shell.Logf("stopped after block %d; resume with --after %d", res.Height, res.Height)
		}
		return nil
	}
	if res.To == "" {
		return nil
	}
	return x.Shell.Print(res, func() {
		if res.Rows == 0 {
			fmt.Fprintf(x.Shell.Out, "no new rows for %s\n", res.To)
			return
		}
		fmt.Fprintf(x.Shell.Out, "%s written to %s, as of block %d\n", cli.Count(res.Rows, "row"), res.To,
			res.Height)
	})
}

// estimateRows returns the approximate number of rows in a relation, or 0 if it is unknown.
func estimateRows(ctx context.Context, c *client.Client, relation string) uint64 {
	if relation == "" {
		return 0
	}
	text, err := c.Ask(ctx, http.MethodGet, api.PathRelations+"?brief=1", nil)
	var all api.Relations
	if err != nil || json.Unmarshal(text, &all) != nil {
		return 0
	}
	for _, r := range all.Relations {
		if (r.Name == relation || r.Text == relation) && r.Rows != nil {
			return *r.Rows
		}
	}
	return 0
}
