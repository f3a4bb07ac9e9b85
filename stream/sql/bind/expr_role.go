package bind

import (
	"weir/stream/expr"
	"weir/stream/fn/library"
)

// needsVersion3 returns the error for a feature that protocol versions 1 and 2 lack.
func (b *binder) needsVersion3(at int, what string) error {
	e := b.errorf(at, stateUnsupported, "%s needs protocol version 3", what)
	e.Hint = "Upgrade the network by a vote."
	return e
}

func currentUser() expr.Expr { return &expr.Call{Fn: library.CurrentUser, T: textType} }

// storesRole reports whether an expression is being stored, to be evaluated for other roles too.
func (b *binder) storesRole(clause string) bool {
	return clause == "DEFAULT" || clause == "CHECK" || clause == "POLICY" ||
		b.function != nil || b.inPlainView
}

// withRole replaces calls of current_user in e with the current role. An expression that is being
// stored keeps the call. clause is the clause that contains e, and name is the function name as
// written.
func (b *binder) withRole(e expr.Expr, name, clause string, at int) (expr.Expr, error) {
	if !expr.ReadsRole(e) {
		return e, nil
	}
	user := expr.Calls(e, library.CurrentUser)
	if !user && name == "current_user" { // in a function or a view
		name = "current_subject or current_setting"
	}
	switch {
	case clause == "CHECK" && expr.ReadsCaller(e): // a log does not record them
		return nil, b.unsupported(at, "current_subject or current_setting in a CHECK constraint is",
			"Use a policy WITH CHECK.")
	case b.storesRole(clause):
		return e, nil
	case b.inView:
		return nil, b.unsupported(at, name+" in a materialized view is",
			"Its rows are the same for all roles. Store the role in a column with DEFAULT current_user.")
	case clause == "index predicate" || clause == "column generation expressions":
		return nil, b.errorf(at, "42P17", "%s is not immutable and cannot be used in %s", name, clause)
	case b.opts.Role == "" && len(b.applying) > 0:
		e = b.withCaller(e)
		return expr.Rewrite(e, func(e expr.Expr) expr.Expr { // an anonymous caller has no name
			if c, ok := e.(*expr.Call); ok && c.Fn == library.CurrentUser {
				return expr.Const{T: c.T}
			}
			return e
		}), nil
	case b.opts.Role == "" && user:
		return nil, b.unsupported(at, name+" without a role is",
			"Run the statement in a session, or write the name of the role.")
	}
	b.usesRole = true
	return expr.WithRole(b.withCaller(e), b.opts.Role), nil
}
