package api

import (
	"context"
	"net/url"
)

// SearchPath selects the schemas in which a request's unqualified names are looked up. The zero
// value leaves that to the node, which uses the schema of its own organisation.
type SearchPath struct {
	List string // ?search_path=, in the syntax of SET search_path
	Role string // ?search_path_of=, the role whose default applies, and which "$user" refers to
}

// ParseSearchPath returns the search path that URL parameters name.
func ParseSearchPath(params url.Values) SearchPath {
	return SearchPath{params.Get("search_path"), params.Get("search_path_of")}
}

// AddTo adds the search path to the parameters of a URL.
func (p SearchPath) AddTo(u *url.URL) {
	if p == (SearchPath{}) {
		return
	}
	params := u.Query()
	for name, value := range map[string]string{"search_path": p.List, "search_path_of": p.Role} {
		if value != "" {
			params.Set(name, value)
		}
	}
	u.RawQuery = params.Encode()
}

type searchPathKey struct{}

// WithSearchPath returns a context whose requests use p, both in a client and within a node.
func WithSearchPath(ctx context.Context, p SearchPath) context.Context {
	return context.WithValue(ctx, searchPathKey{}, p)
}

// SearchPathOf returns the search path of a context.
func SearchPathOf(ctx context.Context) SearchPath {
	p, _ := ctx.Value(searchPathKey{}).(SearchPath)
	return p
}
