package oracle

import (
	"slices"

	"weir/stream/plan"
)

// retract has the rows of the input, and those that were retracted with negative weights.
func (e *evaluator) retract(n *plan.Retract) ([]Row, []int64) {
	rows, marks := e.node(n.Input)
	gone, _ := e.node(n.Retracted)
	rows = slices.Clone(rows)
	for _, r := range gone {
		r.Weight = -r.Weight
		rows = append(rows, r)
	}
	return rows, marks
}
