package plan

import (
	"slices"

	"weir/stream/expr"
)

// Draws reports whether a plan calls a volatile function (see fn.VolatileSource). A Once node
// counts as volatile, because it is evaluated in the same way.
func Draws(p Node) bool {
	if _, ok := p.(*Once); ok {
		return true
	}
	return slices.ContainsFunc(p.Scalars(), expr.Draws) || slices.ContainsFunc(p.Children(), Draws)
}
