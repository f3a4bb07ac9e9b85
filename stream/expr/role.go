package expr

import (
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/value"
)

// Calls reports whether e calls the function f.
func Calls(e Expr, f fn.Func) (found bool) {
	Walk(e, func(e Expr) bool {
		c, ok := e.(*Call)
		found = found || ok && c.Fn == f
		return !found
	})
	return found
}

// ReadsRole reports whether a stored expression depends on who evaluates it: it calls
// current_user, current_subject or current_setting.
func ReadsRole(e Expr) bool { return Calls(e, library.CurrentUser) || ReadsCaller(e) }

// WithRole returns e with each call of current_user replaced by the given role name.
func WithRole(e Expr, role string) Expr {
	return Rewrite(e, func(e Expr) Expr {
		if c, ok := e.(*Call); ok && c.Fn == library.CurrentUser {
			return Const{D: value.NewText(role), T: c.T}
		}
		return e
	})
}
