package light

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"

	"weir/client/api"
	"weir/node/commands"
	"weir/node/dispatch"
	"weir/node/httpapi"
	"weir/node/session"
	"weir/node/subscribe"
)

// runFederation is Run for several networks.
func (o *Options) runFederation(ctx context.Context) error {
	f, err := newFederation(o.Networks, o.MaxLag)
	if o.Sender != nil || len(o.Sealed) > 0 || len(o.Keep) > 0 || !o.Demand.Empty() {
		err = errors.New("a light node for several networks cannot write, decrypt, keep replicas or " +
			"demand rules")
	}
	if err != nil {
		o.close()
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	sessions := f.members[0].newSessions(o.Log)
	sessions.Node, sessions.Freshness, sessions.ReadOnly = f, f, needsOneNetwork("writes")
	var tasks []func(context.Context) error
	for i, l := range f.members {
		tasks = append(tasks, func(ctx context.Context) error { return f.failed(i, l.Run(ctx)) })
	}
	backend := &dispatch.Backend{Sessions: sessions, Stopping: ctx, Extensions: []dispatch.Extension{
		commands.Extension{Trace: func(context.Context, *session.Query, string) (*api.Lineage, error) {
			return nil, needsOneNetwork("lineage")
		}},
		subscribe.Extension{Source: f},
	}}
	// Queries use only the sessions of the backend.
	server := httpapi.New(f.members[0].newHTTPBackend(sessions), httpapi.Options{
		Log: o.Log, Guard: o.onlyQueries, Origins: o.Origins, TLS: o.TLS,
	})
	defer sessions.Queries.Wait()
	return o.serve(ctx, cancel, sessions, backend, server, tasks)
}

// Open implements subscribe.Source.
func (f *federation) Open(context.Context, subscribe.Request) (subscribe.Changefeed, error) {
	return nil, needsOneNetwork("changefeeds")
}

// onlyQueries refuses the routes of the HTTP API that concern a single network.
func (o *Options) onlyQueries(next http.Handler) http.Handler {
	return o.guard(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == api.PathQuery {
			next.ServeHTTP(w, r)
			return
		}
		e := needsOneNetwork("routes other than " + api.PathQuery)
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(http.StatusNotFound)
		_ = json.NewEncoder(w).Encode(api.Error{SQLState: e.SQLState, Message: e.Message, Hint: e.Hint})
	}))
}
