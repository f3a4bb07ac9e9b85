package exporter

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/client/changes"
	"weir/cmd/internal/cli"
	"weir/edge/sink"
	"weir/internal/term"
)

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
	st, err := c.Status(ctx) // fail fast on a wrong address; later errors are retried
	if err != nil {
		return err
	}
	newest := x.AsOf
	if newest == 0 {
		newest = max(st.Height, x.position.Height)
	}
	feed.From = changes.Position{Height: newest, Snapshot: true}
	if !x.Follow {
		feed.UpTo = newest
	}
	start, res := time.Now(), exportResult{To: what}
	o := sink.Options{
		Retry: x.Follow, Log: x.Shell.Logf, JSONBAsText: x.JSONBAsText,
		Committed: func(at sink.Position, rows int64) { res.Height, res.Rows = at.Height, res.Rows+rows },
	}
	bar := exportProgress{to: x.Shell.Err}
	if what != "" && !x.Follow {
		bar.total = func() uint64 { return estimateRows(ctx, c, feed.Relation) }
		o.Written = bar.add
	}
	err = sink.Run(ctx, c, feed, to, o)
	if apiErr, ok := errors.AsType[*api.Error](err); ok && apiErr.SQLState == "0A000" && !x.changes() {
		feed.UpTo = newest
		err = sink.Put(ctx, c, feed, to, o)
	}
	bar.finish()
	res.Seconds = time.Since(start).Seconds()
	return x.finishExport(ctx, err, &res)
}

// finishExport prints the summary. Ctrl-C is the normal way to stop --follow, so it is no error.
func (x *Export) finishExport(
	ctx context.Context, err error, res *exportResult,
) error {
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

// exportProgress displays the progress of the initial snapshot. Changes have no known total.
type exportProgress struct {
	to    io.Writer
	total func() uint64
	bar   *term.Progress
}

func (p *exportProgress) add(part *sink.Chunk) {
	if !part.Snapshot {
		return
	}
	if p.bar == nil {
		p.bar = term.NewProgress(p.to, "rows", p.total())
	}
	p.bar.Add(uint64(len(part.Changes.Changes)))
}

func (p *exportProgress) finish() {
	if p.bar != nil {
		p.bar.Finish()
	}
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
