package authn

import "context"

// FORMER PACKAGE caller says in whose name a request came through a door, for the rooms behind it.
//
//	Authorization: Bearer ... -> node/authn -> With -> context -> Of -> session, feeds, ranges
//
// The network has the rights: MayRead asks them, and what the token says beside them.

// Caller is who asks. The zero Caller is nobody, who reads what everybody does.
type Caller struct {
	Role      string
	Relations []string // that the caller may read; nil: what the role may
	Unproven  bool     // who it is stands open, and that is why it has Relations
	// Still refuses once the caller may no longer come in, for answers that take long; nil: never.
	Still func() error
}

type key struct{}

// with returns a context of a caller's request.
func with(ctx context.Context, c Caller) context.Context { return context.WithValue(ctx, key{}, c) }

// CallerOf returns the caller of a context, nobody if it has none.
func CallerOf(ctx context.Context) Caller {
	c, _ := ctx.Value(key{}).(Caller)
	return c
}
