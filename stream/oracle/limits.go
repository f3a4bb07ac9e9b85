package oracle

import (
	"fmt"

	"weir/stream/batch"
	"weir/stream/plan"
)

// MaxCopies limits the rows of an operator that takes duplicates one by one: top-n, window
// functions and patterns. A few bytes of a proof can stand for billions of them.
const MaxCopies = 1 << 24

// TooManyDuplicates is the panic value of an Eval that exceeds batch.MaxDuplicates or MaxCopies.
type TooManyDuplicates string

func (e TooManyDuplicates) Error() string { return string(e) }

// product returns the product of two weights, after counting it.
func (e *evaluator) product(a, b int64) int64 {
	if e.duplicates != nil && !e.duplicates.AddPair(a, b) {
		panic(TooManyDuplicates(batch.ErrTooManyDuplicates.Msg))
	}
	return a * b
}

// counted is eval, and counts the weights of the result.
func (e *evaluator) counted(n plan.Node) ([]Row, []int64) {
	rows, marks := e.eval(n)
	for _, r := range rows {
		e.product(r.Weight, 1)
	}
	return rows, marks
}

// expandable is node for the input of an operator that MaxCopies applies to.
func (e *evaluator) expandable(n plan.Node) ([]Row, []int64) {
	rows, marks := e.node(n)
	var copies int64
	for _, r := range rows {
		copies += r.Weight
	}
	if e.duplicates != nil && copies > MaxCopies {
		panic(TooManyDuplicates(fmt.Sprintf(
			"the query ranks or matches more than the limit of %d rows", MaxCopies)))
	}
	return rows, marks
}
