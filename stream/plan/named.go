package plan

import (
	"slices"

	"weir/internal/bitset"
)

// Named is the part of a relation that a statement can observe. The zero value stands for whole
// rows, so that code which knows nothing of column privileges needs the privilege on the relation.
type Named struct {
	Partial bool
	Columns bitset.Set // positions of visible columns; empty unless Partial
}

// Value returns *n, or whole rows if n is nil.
func (n *Named) Value() Named {
	if n == nil {
		return Named{}
	}
	return *n
}

// WithWholeRows returns a plan whose Readings are not satisfied by privileges on columns.
func WithWholeRows(n Node) Node {
	return Transform(n, func(n Node) Node {
		s, ok := n.(*Scan)
		if !ok {
			return n
		}
		out := *s
		out.Named, out.Through, out.Merged = nil, slices.Clone(s.Through), slices.Clone(s.Merged)
		for i := range out.Through {
			out.Through[i].Named = nil
		}
		for i := range out.Merged {
			out.Merged[i].Named = Named{}
		}
		return &out
	})
}

// order returns a text by which values can be sorted.
func (n Named) order() string {
	if n.Partial {
		return "+" + string(n.Columns)
	}
	return ""
}
