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
	"weir/edge/sink"
	"weir/internal/cli"
	"weir/internal/term"
)

// exportResult is what an export has done, for --output json.
type exportResult struct {
	To      string  `json:"to"`
	Height  int64   `json:"height"`
	Rows    int64   `json:"rows"` // or changes
	Seconds float64 `json:"seconds"`
}

func (sh *exportShell) run(ctx context.Context, f *flags) error {
	to, what, err := sh.target(ctx, f)
	if err != nil {
		return err
	}
	defer func() { _ = to.Close() }() // what counts is committed
	c, err := sh.Connect(f.nodes...)
	if err != nil {
		return cli.Usage(err)
	}
	defer c.Close()
	feed := changes.Feed{Relation: f.what}
	if isQuery(f.what) {
		feed.Relation, feed.Query = "", f.what
	}
	st, err := c.Status(ctx) // now a wrong address is told, later it is waited for
	if err != nil {
		return err
	}
	newest := f.asOf
	if newest == 0 {
		newest = max(st.Height, f.place.Height)
	}
	feed.From = changes.Place{Height: newest, Snapshot: true}
	if !f.follow {
		feed.UpTo = newest
	}
	start, res := time.Now(), exportResult{To: what}
	o := sink.Options{
		Patient: f.follow, Log: sh.tell,
		Committed: func(at sink.Place, rows int64) { res.Height, res.Rows = at.Height, res.Rows+rows },
	}
	bar := progress{to: sh.Err}
	if what != "" && !f.follow {
		bar.total = func() uint64 { return rows(ctx, c, feed.Relation) }
		o.Written = bar.add
	}
	err = sink.Run(ctx, c, feed, to, o)
	if no, ok := errors.AsType[*api.Error](err); ok && no.SQLState == "0A000" && !f.changes() {
		feed.UpTo = newest
		err = sink.Put(ctx, c, feed, to, o)
	}
	bar.finish()
	res.Seconds = time.Since(start).Seconds()
	return sh.ended(ctx, err, f, &res)
}

// ended says what was done. Ctrl-C is how one ends an export that follows.
func (sh *exportShell) ended(ctx context.Context, err error, f *flags, res *exportResult) error {
	if stopped := ctx.Err() != nil && f.follow; err != nil && !stopped {
		return err
	} else if stopped && res.To == "" {
		if res.Height > 0 {
			sh.tell("stopped after block %d; --after %d goes on there", res.Height, res.Height)
		}
		return nil
	}
	if res.To == "" {
		return nil
	}
	return sh.Print(res, func() {
		switch {
		case res.Rows == 0:
			fmt.Fprintf(sh.Out, "no new rows for %s\n", res.To)
		case res.Rows == 1:
			fmt.Fprintf(sh.Out, "1 row written to %s, as of block %d\n", res.To, res.Height)
		default:
			fmt.Fprintf(sh.Out, "%d rows written to %s, as of block %d\n", res.Rows, res.To, res.Height)
		}
	})
}

// progress shows how much of the rows that were there is written. Changes have no end to show.
type progress struct {
	to    io.Writer
	total func() uint64
	bar   *term.Progress
}

func (p *progress) add(part *sink.Part) {
	if !part.Snapshot {
		return
	}
	if p.bar == nil {
		p.bar = term.NewProgress(p.to, "rows", p.total())
	}
	p.bar.Add(uint64(len(part.Changes.Changes)))
}

func (p *progress) finish() {
	if p.bar != nil {
		p.bar.Finish()
	}
}

// rows is about how many rows a relation has, 0 if the node does not say.
func rows(ctx context.Context, c *client.Client, relation string) uint64 {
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
