package subscribe

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"time"

	"weir/client/api"
	"weir/node/authn"
	"weir/node/httpapi"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/stream/plan"
	"weir/stream/sql"
)

// FORMER PACKAGE httpfeed serves change feeds over HTTP.
//
//	GET /v1/changes ?relation=v | ?query=SELECT ... [&after=H] [&snapshot=1] [&upto=H]
//	  text/event-stream      events "changes"; the last of a height has the height as its id
//	  application/x-ndjson   the same, a line each
//
// A browser that comes back sends the last id as Last-Event-ID, and gets what is above that height:
// whole heights, none twice. The shapes are in client/api.
//
// Names, search path and rights are those of who asks without a session, as for /v1/query.
//
// Invariants: the number of readers is bounded; a reader who takes nothing for a time is cut off; a
// reader holds up nobody.

// Door serves the changes of a source. Zero limits are those of /v1/events.
type Door struct {
	Sessions *session.Sessions
	Source   Source
	Log      *slog.Logger
	Readers  int           // how many there may be at once; more are 503
	Write    time.Duration // how long an event may take to send
}

// Route is where the API has it.
func (d Door) Route() httpapi.Route {
	like := httpapi.DefaultLimits()
	if d.Readers == 0 {
		d.Readers = like.EventStreams
	}
	if d.Write == 0 {
		d.Write = like.EventWrite
	}
	if d.Log == nil {
		d.Log = slog.New(slog.DiscardHandler)
	}
	places := make(chan struct{}, d.Readers)
	return httpapi.Route{
		Pattern: "GET " + api.PathChanges,
		Handle: func(w http.ResponseWriter, r *http.Request) error {
			select {
			case places <- struct{}{}:
				defer func() { <-places }()
				return d.serve(w, r)
			default:
				return &api.Error{
					Status: http.StatusServiceUnavailable, SQLState: "53300",
					Message: fmt.Sprintf("this node already has %d readers of changes", d.Readers),
					Hint:    "Try again later, or use another node.",
				}
			}
		},
	}
}

// serve sends changes until the reader leaves or the feed ends.
func (d Door) serve(w http.ResponseWriter, r *http.Request) error {
	a, err := httpRead(r)
	if err != nil {
		return err
	}
	if a.again && a.upTo >= 0 && a.after == a.upTo {
		w.WriteHeader(http.StatusNoContent) // a browser does not come back for more then
		return nil
	}
	q, err := d.ask(r.Context(), a)
	if err != nil {
		return refusal(err)
	}
	open := Request{
		Query: q.Plan, Catalog: q.State.Catalog(), After: q.State.Height(), Snapshot: a.snapshot,
	}
	if a.upTo >= 0 {
		if open.UpTo = a.upTo; open.UpTo < open.After {
			return wrong(fmt.Sprintf("upto must not be below %d, the newest block", open.After))
		}
	}
	source := Guarded{
		Source: d.Source, Node: d.Sessions.Node, MayRead: func(now session.State, p plan.Node) error {
			return authn.MayRead(r.Context(), now, p)
		},
	}
	feed, err := source.Open(r.Context(), open)
	if err != nil {
		return refusal(err)
	}
	defer feed.Close()
	out := newWriter(w, r, d.Write)
	defer out.close()
	if err := out.send(first(q), httpChanges{}); err != nil {
		return nil // there is nobody to tell
	}
	err = follow(r.Context(), Paced(feed), plan.Visible(q.Plan.Schema()), open, out)
	if err == nil || r.Context().Err() != nil || errors.Is(err, errReader) {
		return nil
	}
	e, ok := errors.AsType[*api.Error](refusal(err))
	if !ok {
		d.Log.Error("a change feed failed on this node", "error", err)
		e = &api.Error{
			SQLState: "58000", Message: "internal error of this node", Hint: "Ask another node.",
		}
	}
	_ = out.fail(e) // the reader may have left
	return nil
}

// first is the event that begins a feed.
func first(q *session.Query) *api.Changes {
	c := &api.Changes{Height: q.State.Height()}
	for _, f := range q.Columns {
		c.Columns = append(c.Columns, api.Column{Name: f.Name, Type: f.Type.String()})
	}
	return c
}

// follow sends the pieces of a feed.
func follow(
	ctx context.Context, feed Feed, shown []int, open Request, out *writer,
) error {
	whole := int64(-1)
	for {
		p, err := feed.Next(ctx)
		if errors.Is(err, io.EOF) {
			if whole < open.UpTo {
				return out.send(&api.Changes{Height: open.UpTo, Whole: true}, httpChanges{})
			}
			return nil
		}
		if err != nil {
			return err
		}
		if err := out.warn(p); err != nil {
			return err
		}
		if p.Whole {
			whole = p.Height
		}
		c := &api.Changes{
			Height: p.Height, Whole: p.Whole, Snapshot: open.Snapshot && p.Height == open.After,
		}
		if err := out.send(c, httpChanges{p.Rows, shown}); err != nil {
			return err
		}
	}
}

// asked is what a request asks for.
type asked struct {
	relation, query string
	after, upTo     int64 // -1: not given
	snapshot        bool
	again           bool // somebody comes back
}

// httpRead reads the parameters of a request. Who comes back has what came before: neither ?after=
// nor ?snapshot= of the same address mean anything then.
func httpRead(r *http.Request) (a asked, err error) {
	q := r.URL.Query()
	a = asked{relation: q.Get("relation"), query: q.Get("query"), after: -1, upTo: -1}
	if (a.relation == "") == (a.query == "") {
		return a, wrong("name what to follow with relation= or query=, one of them")
	}
	switch q.Get("snapshot") {
	case "", "0", "false":
	case "1", "true":
		a.snapshot = true
	default:
		return a, wrong("snapshot must be 1 or 0")
	}
	after := q.Get("after")
	if last := r.Header.Get("Last-Event-ID"); last != "" {
		after, a.snapshot, a.again = last, false, true
	}
	for _, h := range []struct {
		name, text string
		to         *int64
	}{{"after", after, &a.after}, {"upto", q.Get("upto"), &a.upTo}} {
		if h.text == "" {
			continue
		}
		if *h.to, err = strconv.ParseInt(h.text, 10, 64); err != nil || *h.to < 0 {
			return a, wrong(h.name + " must be a block height")
		}
	}
	if a.upTo >= 0 && a.upTo < a.after {
		return a, wrong("upto must not be below after")
	}
	return a, nil
}

func wrong(message string) error {
	return &api.Error{Status: http.StatusBadRequest, SQLState: "22023", Message: message}
}

// ask binds what a request asks for, as of the height that it begins with.
func (d Door) ask(ctx context.Context, a asked) (*session.Query, error) {
	state, err := StateAt(ctx, d.Sessions.Node, a.after)
	if err != nil {
		return nil, err
	}
	text := strings.TrimRight(a.query, "; \t\r\n")
	if a.relation != "" {
		cat := state.Catalog()
		path, err := state.Path(authn.CallerOf(ctx).Role)
		if err != nil {
			return nil, err
		}
		if path != nil {
			cat = cat.Along(path)
		}
		def := cat.Find(a.relation)
		if def == nil {
			e := &pgwire.Error{
				SQLState: "42P01", Message: fmt.Sprintf("relation %q does not exist", a.relation),
			}
			if a.after >= 0 {
				e.Message = fmt.Sprintf("relation %q did not exist at height %d", a.relation, a.after)
			}
			return nil, e
		}
		text = "TABLE " + sql.Written(cat, def)
	}
	q, err := d.Sessions.Ask(ctx, fmt.Sprintf("%s\nAS OF HEIGHT %d", text, state.Height()))
	if err != nil {
		if _, plain := d.Sessions.Ask(ctx, text); plain != nil { // which has no words about heights
			err = plain
		}
		return nil, err
	}
	return q, nil // and the caller may read it
}

// refusal turns a refusal into the API's; other errors stay as they are.
func refusal(err error) error {
	e, ok := errors.AsType[*pgwire.Error](session.Refusal(err))
	if !ok {
		return err
	}
	out := &api.Error{SQLState: e.SQLState, Message: e.Message, Hint: e.Hint}
	switch e.SQLState {
	case "42P01":
		out.Status = http.StatusNotFound
	case "42501":
		out.Status = http.StatusForbidden
	case "55000":
		out.Status = http.StatusGone
	}
	return out
}
