package scope

import (
	"weir/stream/expr"
)

// NeedsVersion3 returns the error for a feature that protocol versions 1 and 2 lack.
func (b *Binder) NeedsVersion3(at int, what string) error {
	e := b.Errorf(at, StateUnsupported, "%s needs protocol version 3", what)
	e.Hint = "Upgrade the network by a vote."
	return e
}

// WithRole replaces calls of current_user in e with the current role. An expression that is being
// stored keeps the call. clause is the clause that contains e, and name is the function name as
// written.
func (b *Binder) WithRole(e expr.Expr, name, clause string, at int) (expr.Expr, error) {
	if !expr.ReadsRole(e) {
		return e, nil
	}
	switch {
	case clause == "DEFAULT" || clause == "CHECK" || clause == "POLICY" ||
		b.Function != nil || b.InPlainView:
		return e, nil
	case b.InView:
		return nil, b.Unsupported(at, name+" in a materialized view is",
			"Its rows are the same for all roles. Store the role in a column with DEFAULT current_user.")
	case clause == "index predicate" || clause == "column generation expressions":
		return nil, b.Errorf(at, "42P17", "%s is not immutable and cannot be used in %s", name, clause)
	case b.Options.Role == "":
		return nil, b.Unsupported(at, name+" without a role is", "")
	}
	b.UsesRole = true
	return expr.WithRole(e, b.Options.Role), nil
}
