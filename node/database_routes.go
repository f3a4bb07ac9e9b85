package node

import (
	"context"
	"crypto/tls"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"weir/client/api"
	"weir/node/authn"
	"weir/node/httpapi"
	"weir/node/pgwire"
	"weir/node/private"
)

// databaseRouter is the pgwire.Backend of a node. It opens a session in the database that the
// client has named.
type databaseRouter struct {
	shared    pgwire.Backend
	databases *databases
}

// NewSession implements pgwire.Backend.
func (r databaseRouter) NewSession(ctx context.Context, p pgwire.StartupParams) (
	pgwire.Session, error,
) {
	if !r.databases.claims(p.Database) {
		return r.shared.NewSession(ctx, p) // which refuses all names but its own
	}
	db, err := r.databases.find(ctx, p.Database, p.User)
	if err == nil {
		db.wake(ctx) // the role may be new
		err = db.checkConnect(p.User)
	}
	if e, ok := errors.AsType[*api.Error](err); ok {
		return nil, &pgwire.Error{
			Severity: "FATAL", SQLState: e.SQLState, Message: e.Message, Hint: e.Hint,
		}
	} else if err != nil {
		return nil, err
	}
	return db.wire(db.ctx).NewSession(ctx, p)
}

// route sends the requests below api.PathDatabases to the API of a private database, and all others
// to shared. Both are behind the same authenticator.
func (d *databases) route(
	shared http.Handler, authenticator *authn.Authenticator, served *tls.Config,
) http.Handler {
	membership := d.membership(served)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		rest, isPrivate := strings.CutPrefix(r.URL.Path, api.PathDatabases)
		if !isPrivate {
			shared.ServeHTTP(w, r)
			return
		}
		name, below, _ := strings.Cut(rest, "/")
		prefix := api.PathDatabases + name
		switch {
		case rest == name, below == "console/", below == "console/index.html":
			http.Redirect(w, r, api.PathDatabases+url.PathEscape(name)+"/", http.StatusFound)
			return
		case below == "", strings.HasPrefix(below, "console/"):
			// A browser loads the console's files without a token. They are the same for all databases.
			http.StripPrefix(prefix, shared).ServeHTTP(w, r)
			return
		case rest == name+api.PathMembership:
			membership.ServeHTTP(w, r)
			return
		}
		serve := httpapi.Answer(func(w http.ResponseWriter, r *http.Request) error {
			role := authn.Role(r.Context())
			db, err := d.find(r.Context(), name, role)
			if err == nil {
				err = db.checkConnect(role)
			}
			if err != nil {
				return err
			}
			ctx, cancel := context.WithCancel(r.Context())
			defer cancel()
			defer context.AfterFunc(db.ctx, cancel)()
			db.handler().ServeHTTP(w, r.WithContext(ctx))
			return nil
		}, d.shared.opts.Log)
		r = r.WithContext(authn.InDatabase(r.Context(), name))
		http.StripPrefix(prefix, authenticator.Handler(serve)).ServeHTTP(w, r)
	})
}

// handler returns the API of a database.
func (db *database) handler() http.Handler {
	db.served.Do(func() {
		back := db.backend()
		routes := append(db.dataRoutes(back), db.network.health().NetworkRoute())
		db.api = httpapi.New(back, httpapi.Options{
			Log: db.opts.Log, Routes: routes, Origins: db.opts.Origins, Guard: db.waking,
		})
	})
	return db.api
}

// alone returns a backend for proofs that only the node's own organisation has to sign. It makes no
// difference in the shared database.
func (b *backend) alone() *backend {
	signed, isPrivate := b.prover.Chain.(private.Signed)
	if !isPrivate {
		return b
	}
	prover := *b.prover
	signed.Alone = true
	prover.Heights, prover.Chain = signed, signed
	return &backend{
		app: b.app, sessions: b.sessions, attester: b.attester, count: b.count, prover: &prover,
	}
}
