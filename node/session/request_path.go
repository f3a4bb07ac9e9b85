package session

import (
	"cmp"
	"context"

	"weir/client/api"
	"weir/node/authn"
	"weir/stream/catalog"
)

// RequestPath returns the search path of a request without a connection. A nil path means only the
// schema public.
func RequestPath(ctx context.Context, state State) ([]string, error) {
	return resolvePath(state, authn.CallerOf(ctx).Role, api.SearchPathOf(ctx))
}

// resolvePath returns the search path that was asked for, or else the default of role.
func resolvePath(state State, role string, asked api.SearchPath) ([]string, error) {
	path, err := state.Path(cmp.Or(asked.Role, role))
	if err != nil || asked.List == "" {
		return path, err
	}
	list, err := checkPath(asked.List)
	return Vars{searchPath: list}.Path(path), err
}

// Find resolves a relation name that a request passes outside SQL; see catalog.Find. It returns nil
// if there is no such relation.
func Find(ctx context.Context, state State, name string) (*catalog.Relation, error) {
	path, err := RequestPath(ctx, state)
	if err != nil {
		return nil, err
	}
	if path == nil {
		return state.Catalog().Find(name), nil
	}
	return state.Catalog().Along(path).Find(name), nil
}
