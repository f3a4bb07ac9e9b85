package subscribe

import (
	"cmp"
	"context"
	"encoding/json"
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
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/sql/parse"
)

// This file serves changefeeds over HTTP.
//
//	GET /v1/changes ?relation=v | ?query=SELECT ...[&params=[...]] [&after=H] [&snapshot=1] [&upto=H]
//	                [&select=["column",...]]
//	  text/event-stream      "changes" events; the last one of a height has the height as its id
//	  application/x-ndjson   the same events, one per line
//
// A browser that reconnects sends the last id as Last-Event-ID, and receives each later height
// completely and exactly once. The JSON types are in client/api.
//
// As for /v1/query, the search path and privileges are those of the caller, who has no session.
//
// Invariants: the number of subscribers is bounded, a subscriber that stops reading is disconnected
// after a timeout, and no subscriber delays anything else.

// Endpoint serves the changefeeds of a Source over HTTP. Limits that are zero default to those of
// /v1/events.
type Endpoint struct {
	Sessions *session.Sessions
	Source   Source
	Log      *slog.Logger
	Readers  int           // maximum concurrent subscribers; more get status 503
	Write    time.Duration // timeout for writing one event
}

// Route returns the endpoint's route in the HTTP API.
func (d Endpoint) Route() httpapi.Route {
	defaults := httpapi.DefaultLimits()
	d.Readers = cmp.Or(d.Readers, defaults.EventStreams)
	d.Write = cmp.Or(d.Write, defaults.EventWrite)
	if d.Log == nil {
		d.Log = slog.New(slog.DiscardHandler)
	}
	slots := make(chan struct{}, d.Readers)
	return httpapi.Route{
		Pattern: "GET " + api.PathChanges,
		Handle: func(w http.ResponseWriter, r *http.Request) error {
			select {
			case slots <- struct{}{}:
				defer func() { <-slots }()
				return d.serve(w, r)
			default:
				return &api.Error{
					Status: http.StatusServiceUnavailable, SQLState: "53300",
					Message: fmt.Sprintf("this node has reached its limit of %d HTTP changefeeds", d.Readers),
					Hint:    "Try again later, or use another node.",
				}
			}
		},
	}
}

// TicketRoute returns the route that issues tickets for changefeeds. Privileges are checked when
// the changefeed is opened.
func TicketRoute() httpapi.Route {
	return httpapi.Route{
		Pattern: "POST " + api.PathTickets,
		Handle: func(w http.ResponseWriter, r *http.Request) error {
			if _, err := parseHTTPParams(r); err != nil {
				return err
			}
			w.Header().Set("Content-Type", "application/json")
			w.Header().Set("Cache-Control", "no-store")
			// An error means that the client has disconnected.
			_ = json.NewEncoder(w).Encode(authn.IssueTicket(r.Context(), r.URL.Query()))
			return nil
		},
	}
}

// serve sends changes until the client disconnects or the changefeed ends.
func (d Endpoint) serve(w http.ResponseWriter, r *http.Request) error {
	a, err := parseHTTPParams(r)
	if err != nil {
		return err
	}
	if a.resuming && a.upTo >= 0 && a.after == a.upTo {
		w.WriteHeader(http.StatusNoContent) // this status stops a browser from reconnecting
		return nil
	}
	r = r.WithContext(a.withLag(r.Context()))
	q, named, err := d.bind(r.Context(), a)
	if err == nil {
		err = checkFollowable(q)
	}
	if err != nil {
		return apiError(err)
	}
	open := Request{
		Query: q.Plan, Catalog: q.State.Catalog(), After: q.State.Height(), Snapshot: a.snapshot,
		Functions: q.Callable, Resumable: true, AllColumns: a.allColumns,
	}
	if a.upTo >= 0 {
		if open.UpTo = a.upTo; open.UpTo < open.After {
			return badRequest(fmt.Sprintf("upto must not be below %d, the newest block", open.After))
		}
	}
	source := Guarded{
		Source: d.Source, Node: d.Sessions.Node, CheckFeed: d.Sessions.CheckFeed,
		MayRead: func(now session.State, p plan.Node) error {
			return authn.MayRead(r.Context(), now, p)
		},
	}
	feed, err := source.openAt(r.Context(), q.State, open)
	if err != nil {
		return apiError(err)
	}
	defer feed.Close()
	out := newWriter(w, r, d.Write)
	defer out.close()
	if err := out.send(headerEvent(q), httpChanges{}); err != nil {
		return nil // the client is gone
	}
	err = sendChunks(r.Context(), Paced(feed), q, open, newRenames(d.Sessions.Node, q, named), out)
	if revoked, ok := errors.AsType[*api.Error](context.Cause(r.Context())); ok {
		err = revoked // the credentials are no longer valid
	} else if err == nil || r.Context().Err() != nil || errors.Is(err, errDisconnected) {
		return nil
	}
	e, ok := errors.AsType[*api.Error](apiError(err))
	if !ok {
		d.Log.Error("a changefeed failed on this node", "error", err)
		e = &api.Error{
			SQLState: "58000", Message: "internal error of this node", Hint: "Ask another node.",
		}
	}
	_ = out.fail(e) // the client may have disconnected
	return nil
}

// headerEvent returns the first event of a changefeed, which lists its columns.
func headerEvent(q *session.Query) *api.Changes {
	c := &api.Changes{Height: q.State.Height()}
	for _, f := range q.Columns {
		c.Columns = append(c.Columns, api.Column{Name: f.Name, Type: f.Type.String()})
	}
	return c
}

// sendChunks sends the chunks of a changefeed.
func sendChunks(
	ctx context.Context, feed Changefeed, q *session.Query, open Request, names *renames,
	out *writer,
) error {
	shown, complete := plan.Visible(q.Plan.Schema()), int64(-1)
	for {
		p, err := feed.Next(ctx)
		if errors.Is(err, io.EOF) {
			if complete < open.UpTo {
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
		if p.Complete {
			complete = p.Height
		}
		c := &api.Changes{
			Height: p.Height, Whole: p.Complete, Snapshot: open.Snapshot && p.Height == open.After,
		}
		if c.Renamed, err = names.after(ctx, p); err != nil {
			return err
		}
		if err := out.send(c, httpChanges{p.Rows, shown, q.Settings}); err != nil {
			return err
		}
	}
}

// httpParams holds the parameters of a request.
type httpParams struct {
	relation, query string
	maxLag          *time.Duration // nil if absent
	params          api.Params
	selected        []string // names of columns; empty for all
	after, upTo     int64    // -1 if absent
	snapshot        bool
	allColumns      bool
	resuming        bool // the client is reconnecting with Last-Event-ID
}

// parseHTTPParams parses the parameters of a request. A reconnecting client reuses its original
// URL, so Last-Event-ID overrides ?after= and ?snapshot=.
func parseHTTPParams(r *http.Request) (a httpParams, err error) {
	q := r.URL.Query()
	a = httpParams{relation: q.Get("relation"), query: q.Get("query"), after: -1, upTo: -1}
	if text := q.Get(api.ParamMaxLag); text != "" {
		lag, err := session.ParseTime(session.MaxLag, text)
		if err != nil {
			return a, apiError(err)
		}
		a.maxLag = &lag
	}
	if (a.relation == "") == (a.query == "") {
		return a, badRequest("specify exactly one of relation= and query=")
	}
	if text := q.Get("params"); text != "" && a.params.UnmarshalJSON([]byte(text)) != nil {
		return a, badRequest(api.ErrParams.Error())
	}
	if text := q.Get("select"); text != "" && json.Unmarshal([]byte(text), &a.selected) != nil {
		return a, badRequest("select must be a JSON array of column names")
	}
	switch q.Get("snapshot") {
	case "", "0", "false":
	case "1", "true":
		a.snapshot = true
	default:
		return a, badRequest("snapshot must be 1 or 0")
	}
	if a.allColumns = q.Has("columns"); a.allColumns && q.Get("columns") != "all" {
		return a, badRequest("columns must be all")
	}
	after := q.Get("after")
	if last := r.Header.Get("Last-Event-ID"); last != "" {
		after, a.snapshot, a.resuming = last, false, true
	}
	for _, h := range []struct {
		name, text string
		to         *int64
	}{{"after", after, &a.after}, {"upto", q.Get("upto"), &a.upTo}} {
		if h.text == "" {
			continue
		}
		if *h.to, err = strconv.ParseInt(h.text, 10, 64); err != nil || *h.to < 0 {
			return a, badRequest(h.name + " must be a block height")
		}
	}
	if a.upTo >= 0 && a.upTo < a.after {
		return a, badRequest("upto must not be below after")
	}
	return a, nil
}

func (a httpParams) withLag(ctx context.Context) context.Context {
	if a.maxLag == nil {
		return ctx
	}
	return session.WithLag(ctx, *a.maxLag)
}

func badRequest(message string) error {
	return &api.Error{Status: http.StatusBadRequest, SQLState: "22023", Message: message}
}

// bind binds the requested query as of the starting height. It also returns the relation, if the
// request names one.
func (d Endpoint) bind(ctx context.Context, a httpParams) (
	_ *session.Query, def *catalog.Relation, _ error,
) {
	state, err := StateAt(ctx, d.Sessions.Node, a.after)
	if err != nil {
		return nil, nil, err
	}
	text := strings.TrimRight(a.query, "; \t\r\n")
	from := "(" + text + "\n) AS feed"
	if a.relation != "" {
		cat := state.Catalog()
		path, err := session.RequestPath(ctx, state)
		if err != nil {
			return nil, nil, err
		}
		if path != nil {
			cat = cat.Along(path)
		}
		if def = cat.Find(a.relation); def == nil {
			e := &pgwire.Error{
				SQLState: "42P01", Message: fmt.Sprintf("relation %q does not exist", a.relation),
			}
			if a.after >= 0 {
				e.Message = fmt.Sprintf("relation %q did not exist at height %d", a.relation, a.after)
			}
			return nil, nil, e
		}
		from = sql.Written(cat, def)
		text = "TABLE " + from
	}
	if len(a.selected) > 0 {
		var list []string
		for _, name := range a.selected {
			list = append(list, parse.QuoteIdent(name))
		}
		text = "SELECT " + strings.Join(list, ", ") + " FROM " + from
	}
	if a.snapshot && a.after < 0 {
		if err := d.checkFresh(ctx, text, a); err != nil {
			return nil, nil, err
		}
	}
	asOf := fmt.Sprintf("%s\nAS OF HEIGHT %d", text, state.Height())
	q, err := d.Sessions.BindQuery(ctx, asOf, a.params...)
	if err != nil {
		q, plain := d.Sessions.BindQuery(ctx, text, a.params...)
		if plain == nil {
			plain = checkFollowable(q)
		}
		if plain != nil {
			// prefer an error that does not mention AS OF
			err = plain
		}
		return nil, nil, err
	}
	return q, def, nil // Ask has also checked the caller's privileges
}

// checkFresh returns an error if a snapshot of the newest state would be stale.
func (d Endpoint) checkFresh(ctx context.Context, query string, a httpParams) error {
	if a.maxLag != nil {
		if err := d.Sessions.CheckFresh(ctx, *a.maxLag, false); err != nil {
			return err
		}
	}
	_, err := d.Sessions.BindQuery(ctx, query, a.params...)
	return err
}

// apiError converts an SQL error into an api.Error, and returns other errors unchanged.
func apiError(err error) error {
	e, ok := errors.AsType[*pgwire.Error](session.ClientError(err))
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
	case "57P03":
		out.Status = http.StatusServiceUnavailable
	}
	return out
}
