package expr

import "weir/stream/fn/library"

// WithoutSettings returns the ordinary form of e if it is a "local." call, which takes session
// settings as its last argument. Otherwise it returns e.
func (e *Call) WithoutSettings() *Call {
	base, ok := library.BaseOf(e.Fn)
	if !ok || len(e.Args) == 0 {
		return e
	}
	return &Call{Fn: base, Args: e.Args[: len(e.Args)-1 : len(e.Args)-1], T: e.T}
}

// WithoutSettings returns e with every "local." call replaced by its ordinary form.
func WithoutSettings(e Expr) Expr {
	return Rewrite(e, func(e Expr) Expr {
		if c, ok := e.(*Call); ok {
			return c.WithoutSettings()
		}
		return e
	})
}
