package optimize

import "weir/stream/plan"

// Plan returns a plan with the same fields and rows as p, a bound and rewritten ad hoc query. It
// returns p itself if it cannot improve it. s may be nil.
func Plan(p plan.Node, _ Statistics) plan.Node { return p }
