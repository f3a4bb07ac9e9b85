package light

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"strings"

	"weir/client/api"
	"weir/node/httpapi"
	"weir/node/pgwire"
)

// A light node of a private database has the addresses that the database has on a full node. It
// refuses all others, so that a client never gets another database than it has named.

// Database returns the name of the private database that the light node serves, or "".
func (l *Light) Database() string { return l.Nodes.Database() }

func onlyDatabase(name string) string {
	return fmt.Sprintf("this light node serves only the private database %q", name)
}

// databaseBackend is a pgwire.Backend that requires the name of its database.
type databaseBackend struct {
	pgwire.Backend
	name string
}

// NewSession implements pgwire.Backend.
func (b databaseBackend) NewSession(ctx context.Context, p pgwire.StartupParams) (
	pgwire.Session, error,
) {
	if p.Database != b.name {
		return nil, &pgwire.Error{Severity: "FATAL", SQLState: "3D000", Message: onlyDatabase(b.name)}
	}
	return b.Backend.NewSession(ctx, p)
}

// belowDatabase serves an API below the path of a database.
func belowDatabase(name string, next http.Handler, log *slog.Logger) http.Handler {
	prefix := api.PathDatabases + name
	return httpapi.Answer(func(w http.ResponseWriter, r *http.Request) error {
		if !strings.HasPrefix(r.URL.Path, prefix+"/") {
			return &api.Error{
				Status: http.StatusNotFound, SQLState: "3D000", Message: onlyDatabase(name),
				Hint: "Its API is below " + prefix + ".",
			}
		}
		if r.URL.Path == prefix+api.PathMembership {
			return answerMembership(r)
		}
		http.StripPrefix(prefix, next).ServeHTTP(w, r)
		return nil
	}, log)
}

// answerMembership tells a client without a trust root that it has found the database. A light node
// has no key with which to prove that.
func answerMembership(r *http.Request) error {
	if !r.URL.Query().Has("address") {
		return nil
	}
	return &api.Error{
		Status: http.StatusMisdirectedRequest, SQLState: "08004",
		Message: "a light node cannot prove that it is a member's",
		Hint:    "Name only this node, and give no trust root, since the light node verifies for you.",
	}
}
