package optimize

import "weir/stream/plan"

// Improve is like Plan, but keeps the transformed plan even if it is not cheaper. It returns nil if
// that plan is malformed.
func Improve(p plan.Node, s Statistics) plan.Node { return improve(p, NewEstimator(s)) }
