package linkrelay

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"weir/app"
	"weir/app/auth"
	"weir/app/link"
	"weir/app/tx"
	"weir/app/units"
	"weir/client"
	"weir/client/api"
)

// Source answers the requests of a link.
type Source interface {
	// Ask returns the next message. The header of a database may lack its signatures.
	Ask(ctx context.Context, q *link.Request) ([]byte, error)
	// Sign returns that message with all that validators need.
	Sign(ctx context.Context, message []byte) ([]byte, error)
	// Wake makes an idle source produce a header.
	Wake(ctx context.Context)
}

// Databases are those of the relay's own network on its node.
type Databases interface {
	// ActsFor reports whether the node signs for an organisation.
	ActsFor(org string) bool
	// Source returns the database of a server, with the privileges of a role of an organisation.
	Source(ctx context.Context, s *link.Server, role, org string) (Source, error)
}

// ErrNewSigners is returned by Sign for a header from before the source's signers have changed.
var ErrNewSigners = errors.New("the source has no header of its new signers yet")

// StallError is a failure of a database that all nodes of the organisation would meet.
type StallError struct {
	Stall link.Stall
	Err   error
}

// Error implements error.
func (e *StallError) Error() string { return e.Err.Error() }

// remote is a node of another network. Requests keep it awake, and its headers are signed.
type remote struct{ *client.Client }

func (r remote) Ask(ctx context.Context, q *link.Request) ([]byte, error) {
	body, err := json.Marshal(q)
	if err != nil {
		return nil, err
	}
	return r.Client.Ask(ctx, http.MethodPost, api.PathLink, body)
}

func (remote) Sign(_ context.Context, message []byte) ([]byte, error) { return message, nil }

func (remote) Wake(context.Context) {}

// section returns the name of a server in links.toml. Any member of a database can create servers
// there, so a section, and its token, must serve only one database.
func (r *Relay) section(server string) string {
	if r.Database == "" {
		return server
	}
	return r.Database + ":" + server
}

// organisationOf returns the organisation that a role has here, if the node acts for it.
func (r *Relay) organisationOf(s *app.Snapshot, role string) (string, error) {
	m, err := auth.LoadMembership(s.Reader(units.KindAuth), role)
	if err == nil && (m.Org == "" || !r.Databases.ActsFor(m.Org)) {
		err = fmt.Errorf("only the nodes of the organisation of %q relay for its servers", role)
	}
	return m.Org, err
}

// openDatabase returns the database of a server as a role may read it, and its organisation.
func (r *Relay) openDatabase(ctx context.Context, s *link.Server, role string) (
	from Source, org string, err error,
) {
	defer app.Recover(&err)
	if org, err = r.organisationOf(r.App.Snapshot(), role); err == nil {
		from, err = r.Databases.Source(ctx, s, role, org)
	}
	return from, org, err
}

// runDatabase relays a link from a database. Each step opens that anew, and so checks the owner.
func (w *worker) runDatabase(ctx context.Context) {
	for ctx.Err() == nil {
		pause, err := w.stepDatabase(ctx)
		if errors.Is(err, ErrNewSigners) {
			pause, err = retryInterval, nil
		} else if err != nil {
			w.seen, pause = 0, w.backoff()
		}
		if ctx.Err() == nil {
			w.report(w.id, err)
		}
		sleep(ctx, pause)
	}
}

func (w *worker) stepDatabase(ctx context.Context) (pause time.Duration, err error) {
	defer app.Recover(&err)
	i, _, err := w.begin()
	if err != nil {
		return 0, err
	}
	var from Source
	if from, w.org, err = w.openDatabase(ctx, i.Server, i.Server.Owner); err == nil {
		pause, err = w.step(ctx, from)
	}
	stalled, ok := errors.AsType[*StallError](err)
	if ok && (i.Link.State == link.Active || i.Link.State == link.Copying) {
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()
		_, failure := w.submit(ctx, stalled.Stall.Encode(), tx.UndeclaredWork)
		err = errors.Join(err, failure)
	}
	return pause, err
}
