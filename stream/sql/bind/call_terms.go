package bind

import (
	"weir/stream/expr"
	"weir/stream/fn/embedded"
)

// shareTerms makes the arguments of the sums of a WebAssembly aggregate share one call of its
// module. If e is such an argument, the call moves to a projection below p, and the result reads
// its column. Any other expression is returned unchanged.
func (p *preProject) shareTerms(e expr.Expr) expr.Expr {
	terms, term := splitTerm(e)
	if term == nil {
		return e
	}
	column := p.shared(terms, "terms")
	return &expr.Call{Fn: term.Fn, Args: []expr.Expr{column, term.Args[1]}, T: term.T}
}

// shared computes e in a projection below p, and returns a column that p's expressions can read.
func (p *preProject) shared(e expr.Expr, name string) expr.Expr {
	if p.below == nil {
		p.below = projectFirst(p.node.Input, len(p.fields))
		p.node.Input = p.below
	}
	i, isNew := p.terms.add(e)
	if isNew {
		p.below.Exprs, p.below.Names = append(p.below.Exprs, e), append(p.below.Names, name)
		p.below.Hide = append(p.below.Hide, false)
	}
	return ColumnAt(len(p.fields)+i, e.Type())
}

// splitTerm finds a call of embedded.Term below the guards of a FILTER, and returns its first
// argument under the same guards.
func splitTerm(e expr.Expr) (terms expr.Expr, term *expr.Call) {
	switch e := e.(type) {
	case *expr.Call:
		if e.Fn == embedded.Term {
			return e.Args[0], e
		}
	case *expr.Case:
		if len(e.Thens) == 1 && e.Else == nil {
			if terms, term = splitTerm(e.Thens[0]); term != nil {
				return &expr.Case{Whens: e.Whens, Thens: []expr.Expr{terms}, T: terms.Type()}, term
			}
		}
	}
	return nil, nil
}
