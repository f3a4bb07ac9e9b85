package engine

import "weir/stream/operator"

// limit sets the limits on the values and rows that the functions of a query produce. An ad hoc
// query is bounded only by its memory, unless validators must reproduce its result.
func (env *Env) limit(ctx *operator.Context) {
	if ctx.Env.Limits = env.Limits; env.Budget == nil && env.Watch != nil {
		ctx.LimitByMemory()
	}
}
