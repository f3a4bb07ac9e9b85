package scope

import "weir/stream/plan"

// NewGiven returns a leaf node for rows that are supplied when the statement runs.
func (b *Binder) NewGiven(fields []plan.Field) *plan.Given {
	b.givens++
	return &plan.Given{Number: b.givens, Fields: fields}
}
