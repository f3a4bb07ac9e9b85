package expr

import "weir/stream/fn/library"

// WithoutSettings returns the call that e is the local form of, or e if it is none.
func (e *Call) WithoutSettings() *Call {
	base, ok := library.BaseOf(e.Fn)
	if !ok || len(e.Args) == 0 {
		return e
	}
	return &Call{Fn: base, Args: e.Args[: len(e.Args)-1 : len(e.Args)-1], T: e.T}
}

// WithoutSettings returns e with the ordinary forms of all its calls.
func WithoutSettings(e Expr) Expr {
	return Rewrite(e, func(e Expr) Expr {
		if c, ok := e.(*Call); ok {
			return c.WithoutSettings()
		}
		return e
	})
}
