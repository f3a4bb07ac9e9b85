package dml

import (
	"slices"

	"weir/app/tx"
)

// checkJoined detects read skew between the target, which a job reads as it is now, and the joined
// tables, which it reads as of its first step. Without it, deleting the orders that have no items
// would delete an order that was inserted meanwhile together with its items. A row that was written
// during the job must have the same outcome under both states of the joined tables.
func (r *step) checkJoined(written []stored) *tx.Reject {
	if len(written) == 0 || r.p.source == nil && r.p.stages == nil || !r.inputsWritten() {
		return nil
	}
	if r.p.stages != nil {
		return conflict("the table and one that the statements join it with were written concurrently")
	}
	current := r.targetRows()
	var rows []stored
	for _, w := range written {
		if entry := current.Get(w.key); entry != nil {
			rows = append(rows, stored{w.key, entry})
		}
	}
	then, rej := r.evaluate(rows, true)
	if rej != nil || len(rows) == 0 {
		return rej
	}
	now := make([]outcome, len(then))
	for i := range then {
		now[i].old = then[i].old
	}
	if rej := r.evaluateSource(rows, now, r.s.AnswerAll); rej != nil {
		return rej
	}
	if !slices.EqualFunc(then, now, outcome.equal) {
		return conflict("a row and the rows that the statement joins it with were written concurrently")
	}
	return nil
}

// inputsWritten reports whether any joined table has been written since the first step.
func (r *step) inputsWritten() bool {
	for i := range r.job.inputs {
		if _, written := readAfter(r.l.log(r.s, logInputs+i), nil, 0); written {
			return true
		}
	}
	return false
}

func (o outcome) equal(other outcome) bool {
	return o.affected == other.affected && slices.Equal(o.next, other.next)
}
