package oracle

import (
	"slices"

	"weir/stream/plan"
)

// retract returns the rows of the input, followed by the retracted rows with negated weights.
func (e *evaluator) retract(n *plan.Retract) ([]Row, []int64) {
	rows, marks := e.node(n.Input)
	retracted, _ := e.node(n.Retracted)
	rows = slices.Clone(rows)
	for _, r := range retracted {
		r.Weight = -r.Weight
		rows = append(rows, r)
	}
	return rows, marks
}
