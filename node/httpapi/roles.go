package httpapi

import (
	"context"
	"net/http"

	"weir/client/api"
)

type rolesKey struct{}

// withRoles notes in ctx whether a request has api.ParamRoles.
func withRoles(ctx context.Context, r *http.Request) context.Context {
	if r.URL.Query().Get(api.ParamRoles) != "true" {
		return ctx
	}
	return context.WithValue(ctx, rolesKey{}, true)
}

// WantsRoles reports whether the result of a query is to have the roles of its columns.
func WantsRoles(ctx context.Context) bool { return ctx.Value(rolesKey{}) != nil }
