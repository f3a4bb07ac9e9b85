package scope

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/plan"
)

// WithQuery is a WITH query in scope, innermost first. Its plan stands wherever it is named.
type WithQuery struct {
	Outer *WithQuery
	Name  string
	Node  plan.Node // nil: not bound yet
	Cols  []string
	Mute  bool // it changes data, and has no RETURNING
	Read  bool // it has been named before
	From  int  // relations that it reads

	Pending *ast.CommonTableExpr // of WITH RECURSIVE, until it is bound
	Scope   *WithQuery           // what it sees then
	Around  *Scope
	Binding *Recursion // while it is bound
}

// FindWith returns the WITH query of a name, nil if there is none.
func (b *Binder) FindWith(name string) *WithQuery {
	for c := b.With; c != nil; c = c.Outer {
		b.Pay(1)
		if c.Name == name {
			return c
		}
	}
	return nil
}

// Recursion is the query of WITH RECURSIVE that is being bound: where in it the binder is, and
// what it has read of itself.
type Recursion struct {
	Name  string
	Place selfPlace
	Self  *plan.Self // nil: not in the recursive term
	Reads int
	Outer *Recursion
}

// selfPlace is a place where a query may not read itself.
type selfPlace string

const (
	Anywhere    selfPlace = ""
	InSubquery  selfPlace = "a subquery"
	OuterSide   selfPlace = "an outer join"
	InIntersect selfPlace = "INTERSECT"
	InExcept    selfPlace = "EXCEPT"
	InInit      selfPlace = "its non-recursive term"
)

// Inside enters a place; the function that it returns leaves it.
func (r *Recursion) Inside(p selfPlace) (leave func()) {
	var before []selfPlace
	for q := r; q != nil; q = q.Outer {
		before = append(before, q.Place)
		if q.Place == Anywhere {
			q.Place = p
		}
	}
	return func() {
		i := 0
		for q := r; q != nil; q = q.Outer {
			q.Place = before[i]
			i++
		}
	}
}

// ColumnAliases replaces the first names by those of an alias list.
func (b *Binder) ColumnAliases(
	table string, names []string, list *ast.NodeList, at int,
) ([]string, error) {
	given := Items(list)
	if len(given) > len(names) {
		return nil, b.Errorf(at, StateBadReference,
			"table %q has %d columns available but %d columns specified", table, len(names),
			len(given))
	}
	out := append([]string(nil), names...)
	for i, n := range given {
		if s, ok := n.(*ast.String); ok {
			out[i] = s.SVal
		}
	}
	return out, nil
}
