package bind

import "weir/stream/plan"

// newGiven returns a leaf node for rows that are supplied when the statement runs.
func (b *binder) newGiven(fields []plan.Field) *plan.Given {
	b.givens++
	return &plan.Given{Number: b.givens, Fields: fields}
}
