package api

import "context"

// ParamAlone is the parameter of a request for a proof that stands for WithAlone.
const ParamAlone = "alone"

type aloneKey struct{}

// WithAlone asks that proofs from a private database need only the signature of the node's own
// organisation.
func WithAlone(ctx context.Context) context.Context {
	return context.WithValue(ctx, aloneKey{}, true)
}

// Alone reports whether a context is from WithAlone.
func Alone(ctx context.Context) bool { return ctx.Value(aloneKey{}) != nil }
