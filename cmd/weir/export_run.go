package main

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

func (sh *shell) runExport(ctx context.Context, f *exportFlags) error {
	to, what, err := sh.openExportTarget(ctx, f)
	if err != nil {
		return err
	}
	defer func() { _ = to.Close() }() // everything that matters is already committed
	c, err := sh.connect(f.nodes...)
	if err != nil {
		return cli.Usage(err)
	}
	defer c.Close()
	feed := changes.Feed{Relation: f.source}
	if isQuery(f.source) {
		feed.Relation, feed.Query = "", f.source
	}
	st, err := c.Status(ctx) // fail fast on a wrong address; later errors are retried
	if err != nil {
		return err
	}
	newest := f.asOf
	if newest == 0 {
		newest = max(st.Height, f.position.Height)
	}
	feed.From = changes.Position{Height: newest, Snapshot: true}
	if !f.follow {
		feed.UpTo = newest
	}
	start, res := time.Now(), exportResult{To: what}
	o := sink.Options{
		Retry: f.follow, Log: sh.logf, JSONBAsText: f.jsonbText,
		Committed: func(at sink.Position, rows int64) { res.Height, res.Rows = at.Height, res.Rows+rows },
	}
	bar := exportProgress{to: sh.err}
	if what != "" && !f.follow {
		bar.total = func() uint64 { return estimateRows(ctx, c, feed.Relation) }
		o.Written = bar.add
	}
	err = sink.Run(ctx, c, feed, to, o)
	if apiErr, ok := errors.AsType[*api.Error](err); ok && apiErr.SQLState == "0A000" && !f.changes() {
		feed.UpTo = newest
		err = sink.Put(ctx, c, feed, to, o)
	}
	bar.finish()
	res.Seconds = time.Since(start).Seconds()
	return sh.finishExport(ctx, err, f, &res)
}

// finishExport prints the summary. Ctrl-C is the normal way to stop --follow, so it is no error.
func (sh *shell) finishExport(
	ctx context.Context, err error, f *exportFlags, res *exportResult,
) error {
	if stopped := ctx.Err() != nil && f.follow; err != nil && !stopped {
		return err
	} else if stopped && res.To == "" {
		if res.Height > 0 {
			sh.logf("stopped after block %d; resume with --after %d", res.Height, res.Height)
		}
		return nil
	}
	if res.To == "" {
		return nil
	}
	return sh.print(res, func() {
		switch {
		case res.Rows == 0:
			fmt.Fprintf(sh.out, "no new rows for %s\n", res.To)
		case res.Rows == 1:
			fmt.Fprintf(sh.out, "1 row written to %s, as of block %d\n", res.To, res.Height)
		default:
			fmt.Fprintf(sh.out, "%d rows written to %s, as of block %d\n", res.Rows, res.To, res.Height)
		}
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
