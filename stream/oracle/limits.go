package oracle

import (
	"fmt"

	"weir/stream/batch"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/value"
)

// ProofLimits allow a proof or a lineage every value that can be stored. Nothing meters a verifier,
// so set-returning functions keep their cap.
var ProofLimits = &fn.Limits{
	ValueBytes: fn.StoredLimits.ValueBytes, ArrayLen: fn.StoredLimits.ArrayLen, SetRows: fn.MaxSetRows,
}

// MaxCopies limits the rows of an operator that takes duplicates one by one: top-n, window
// functions and patterns. A few bytes of a proof can stand for billions of them.
const MaxCopies = 1 << 24

// MaxBytes limits the size of the rows that all operators make. The evaluator keeps them in memory,
// and a plan of a few bytes can join two long series.
const MaxBytes int64 = 4 << 30

// The sizes of a Row and a value.Datum, fixed so that all platforms accept the same plans.
const rowBytes, datumBytes = 32, 80

// TooLarge is the panic value of an Eval that exceeds batch.MaxDuplicates, MaxCopies or MaxBytes.
type TooLarge string

func (e TooLarge) Error() string { return string(e) }

// product returns the product of two weights, after counting it.
func (e *evaluator) product(a, b int64) int64 {
	if e.duplicates != nil && !e.duplicates.AddPair(a, b) {
		panic(TooLarge(batch.ErrTooManyDuplicates.Msg))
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
		panic(TooLarge(fmt.Sprintf(
			"the query ranks or matches more than the limit of %d rows", MaxCopies)))
	}
	return rows, marks
}

// row returns a new row, after counting its size.
func (e *evaluator) row(vals []value.Datum, weight int64) Row {
	e.allocate(rowBytes + sizeOf(vals))
	return Row{vals, weight}
}

// sizeOf includes shared strings, since Consolidate copies them.
func sizeOf(vals []value.Datum) (bytes int64) {
	for i := range vals {
		bytes += datumBytes + int64(len(vals[i].S))
	}
	return bytes
}

func (e *evaluator) allocate(bytes int64) {
	if e.allocated += bytes; e.allocated > MaxBytes && e.duplicates != nil {
		panic(TooLarge(fmt.Sprintf("the query makes more than the limit of %d GiB of rows: "+
			"prove a materialized view of it instead", MaxBytes>>30)))
	}
}
