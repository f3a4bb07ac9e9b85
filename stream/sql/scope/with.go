package scope

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/plan"
)

// WithQuery is a common table expression (CTE) in scope. CTEs form a linked list, innermost first.
// The plan of a CTE is inlined at each reference.
type WithQuery struct {
	Outer        *WithQuery
	Name         string
	Node         plan.Node // nil until it is bound
	Cols         []string
	NoReturning  bool // a data-modifying statement without RETURNING
	Referenced   bool // it has been referenced before
	NumRelations int  // number of relations that it reads

	Pending   *ast.CommonTableExpr // its syntax tree, until it is bound
	Scope     *WithQuery           // the CTEs visible to it, in WITH RECURSIVE
	Enclosing *Scope
	Binding   *Recursion // set while it is being bound
}

// FindWith returns the innermost CTE with the given name, or nil.
func (b *Binder) FindWith(name string) *WithQuery {
	for c := b.With; c != nil; c = c.Outer {
		b.Pay(1)
		if c.Name == name {
			return c
		}
	}
	return nil
}

// Recursion tracks the query of WITH RECURSIVE that is being bound: the construct that the binder
// is currently in, and the number of recursive references so far.
type Recursion struct {
	Name    string
	Context selfContext
	Self    *plan.Self // nil outside the recursive term
	Reads   int
	Outer   *Recursion
}

// selfContext names a construct in which a recursive reference is not allowed, for error messages.
// Anywhere means that it is allowed.
type selfContext string

const (
	Anywhere    selfContext = ""
	InSubquery  selfContext = "a subquery"
	OuterSide   selfContext = "an outer join"
	InIntersect selfContext = "INTERSECT"
	InExcept    selfContext = "EXCEPT"
	InInit      selfContext = "its non-recursive term"
)

// Enter records that the binder is inside construct p, for this recursion and all enclosing ones,
// until leave is called.
func (r *Recursion) Enter(p selfContext) (leave func()) {
	var before []selfContext
	for q := r; q != nil; q = q.Outer {
		before = append(before, q.Context)
		if q.Context == Anywhere {
			q.Context = p
		}
	}
	return func() {
		i := 0
		for q := r; q != nil; q = q.Outer {
			q.Context = before[i]
			i++
		}
	}
}

// ColumnAliases replaces the leading column names with those of an alias list.
func (b *Binder) ColumnAliases(
	table string, names []string, list *ast.NodeList, at int,
) ([]string, error) {
	aliases := Items(list)
	if len(aliases) > len(names) {
		return nil, b.Errorf(at, StateBadReference,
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
