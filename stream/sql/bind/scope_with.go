package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/plan"
)

// withQuery is a common table expression (CTE) in scope. CTEs form a linked list, innermost first.
// The plan of a CTE is inlined at each reference.
type withQuery struct {
	outer        *withQuery
	name         string
	node         plan.Node // nil until it is bound
	cols         []string
	noReturning  bool // a data-modifying statement without RETURNING
	referenced   bool // it has been referenced before
	numRelations int  // number of relations that it reads

	pending   *ast.CommonTableExpr // its syntax tree, until it is bound
	scope     *withQuery           // the CTEs visible to it, in WITH RECURSIVE
	enclosing *scope
	binding   *recursion // set while it is being bound
}

// findWith returns the innermost CTE with the given name, or nil.
func (b *binder) findWith(name string) *withQuery {
	for c := b.with; c != nil; c = c.outer {
		b.Pay(1)
		if c.name == name {
			return c
		}
	}
	return nil
}

// recursion tracks the query of WITH RECURSIVE that is being bound: the construct that the binder
// is currently in, and the number of recursive references so far.
type recursion struct {
	name    string
	context selfContext
	self    *plan.Self // nil outside the recursive term
	reads   int
	outer   *recursion
}

// selfContext names a construct in which a recursive reference is not allowed, for error messages.
// Anywhere means that it is allowed.
type selfContext string

const (
	anywhere    selfContext = ""
	inSubquery  selfContext = "a subquery"
	outerSide   selfContext = "an outer join"
	inIntersect selfContext = "INTERSECT"
	inExcept    selfContext = "EXCEPT"
	inInit      selfContext = "its non-recursive term"
)

// enter records that the binder is inside construct p, for this recursion and all enclosing ones,
// until leave is called.
func (r *recursion) enter(p selfContext) (leave func()) {
	var before []selfContext
	for q := r; q != nil; q = q.outer {
		before = append(before, q.context)
		if q.context == anywhere {
			q.context = p
		}
	}
	return func() {
		i := 0
		for q := r; q != nil; q = q.outer {
			q.context = before[i]
			i++
		}
	}
}

// columnAliases replaces the leading column names with those of an alias list.
func (b *binder) columnAliases(
	table string, names []string, list *ast.NodeList, at int,
) ([]string, error) {
	aliases := Items(list)
	if len(aliases) > len(names) {
		return nil, b.errorf(at, stateBadReference,
			"table %q has %d columns available but %d columns specified", table, len(names),
			len(aliases))
	}
	out := append([]string(nil), names...)
	for i, n := range aliases {
		if s, ok := n.(*ast.String); ok {
			out[i] = s.SVal
		}
	}
	return out, nil
}
