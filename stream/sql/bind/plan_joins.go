package bind

import (
	"weir/protocol/feature"
	"weir/stream/optimize"
	"weir/stream/plan"
	"weir/stream/sql/order"
)

// planJoins improves the joins in the rewritten plan of a materialized view or a write. A query is
// left to the node that runs it, which has statistics, and a plain view or a function to the
// statements that use it.
func (b *binder) planJoins(n plan.Node, use order.Use) plan.Node {
	if !b.rules.Supports(feature.JoinPlanning) || use == order.Result || b.inPlainView || b.inBody {
		return n
	}
	if better := optimize.Static(n, b.Meter); better != n {
		return b.rewriter(better)
	}
	return n
}
