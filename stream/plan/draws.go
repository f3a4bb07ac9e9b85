package plan

import (
	"slices"

	"weir/stream/expr"
)

// Draws reports whether an expression of a plan gives something else each time: see fn.Draws.
// A Once counts as such, since it is evaluated in the same way.
func Draws(p Node) bool {
	if _, ok := p.(*Once); ok {
		return true
	}
	return slices.ContainsFunc(p.Scalars(), expr.Draws) || slices.ContainsFunc(p.Children(), Draws)
}
