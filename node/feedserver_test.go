package node_test

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"os"
	"strconv"

	"weir/node/pgwire"
	"weir/node/session"
	"weir/node/subscribe"
	"weir/stream/plan"
	"weir/stream/value"
)

// feedServer serves a node's changefeeds to the test that spawned the node, as one JSON line for
// each piece of a feed.
type feedServer struct {
	source subscribe.Source
	states session.Node
}

// feedLine is a piece of a feed, or the reason why the feed ended.
type feedLine struct {
	Height int64
	Whole  bool
	Rows   []feedRow
	Error  string
}

type feedRow struct {
	Weight int64
	Key, N string
}

// serveFeeds returns a hook that serves a changefeed source on an address.
func serveFeeds(address string) func(subscribe.Source, session.Node) {
	if address == "" {
		return nil
	}
	return func(s subscribe.Source, states session.Node) {
		go func() {
			err := http.ListenAndServe(address, feedServer{s, states})
			_, _ = io.WriteString(os.Stderr, "feed server: "+err.Error()+"\n")
		}()
	}
}

func (d feedServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	out := json.NewEncoder(w)
	if err := d.serve(r.Context(), r.URL.Query(), func(l feedLine) error {
		err := out.Encode(l)
		w.(http.Flusher).Flush()
		return err
	}); err != nil {
		_ = out.Encode(feedLine{Error: err.Error()})
	}
}

func (d feedServer) serve(ctx context.Context, q url.Values, send func(feedLine) error) error {
	after, _ := strconv.ParseInt(q.Get("after"), 10, 64)
	state, err := d.states.Newest(ctx, 0)
	if err != nil {
		return err
	}
	cat := state.Catalog()
	def := cat.Lookup(q.Get("relation"))
	scan := &plan.Scan{Relation: def.ID, Name: def.Name, Version: def.Version, Stored: def.Stored()}
	for i, c := range def.Columns {
		scan.Columns = append(scan.Columns, i)
		scan.Fields = append(scan.Fields, plan.Field{Name: c.Name, Type: c.Type, Hidden: c.Hidden})
	}
	f, err := d.source.Open(ctx, subscribe.Request{
		Query: scan, Catalog: cat, After: after, Snapshot: q.Has("snapshot"),
	})
	if err != nil {
		return err
	}
	defer f.Close()
	for {
		p, err := f.Next(ctx)
		if e, ok := errors.AsType[*pgwire.Error](err); ok {
			return e
		}
		if err != nil {
			return err
		}
		l := feedLine{Height: p.Height, Whole: p.Complete}
		for i := range p.Rows.Len {
			row := p.Rows.Row(i)
			l.Rows = append(l.Rows, feedRow{
				p.Rows.Weight(i), string(value.AppendText(nil, row[0])),
				string(value.AppendText(nil, row[1])),
			})
		}
		if err := send(l); err != nil {
			return err
		}
	}
}
