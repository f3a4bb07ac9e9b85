package oracle

import (
	"cmp"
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

// DefaultMemory limits the size of the rows that an evaluation holds at once, unless its Input says
// otherwise. A plan of a few bytes can join two long series.
const DefaultMemory int64 = 2 << 30

// MaxBytes limits the size of the rows that all operators make, and so the time that they take.
// Twice the memory limit applies if that is more.
const MaxBytes int64 = 4 << 30

// The sizes of a Row and a value.Datum, fixed so that all platforms accept the same plans.
const rowBytes, datumBytes = 32, 80

// TooLarge is the panic value of an Eval that exceeds its memory limit, batch.MaxDuplicates,
// MaxCopies or MaxBytes.
type TooLarge string

func (e TooLarge) Error() string { return string(e) }

// OutOfMemory returns the error for exceeding a memory limit.
func OutOfMemory(limit int64) TooLarge {
	return TooLarge(fmt.Sprintf("the query exceeds the verifier's memory limit of %d MiB: prove a "+
		"materialized view of it instead, or raise --max-memory of weir verify", limit>>20))
}

// Interrupted is the panic value of an evaluation whose Input.Watch has failed.
type Interrupted struct{ Err error }

// RowSize returns the size at which a row counts against the limits.
func RowSize(vals []value.Datum) int64 { return rowBytes + sizeOf(vals) }

// product returns the product of two weights, after counting it.
func (e *evaluator) product(a, b int64) int64 {
	if e.duplicates != nil && !e.duplicates.AddPair(a, b) {
		panic(TooLarge(batch.ErrTooManyDuplicates.Msg))
	}
	return a * b
}

// counted is eval, and counts the weights of the result. Its rows then replace those of the inputs
// in e.held.
func (e *evaluator) counted(n plan.Node) ([]Row, []int64) {
	held := e.held
	rows, marks := e.eval(n)
	for _, r := range rows {
		e.product(r.Weight, 1)
		held += RowSize(r.Vals)
	}
	e.held = held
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
	e.allocate(RowSize(vals))
	return Row{vals, weight}
}

// sizeOf includes shared strings, since Consolidate copies them.
func sizeOf(vals []value.Datum) (bytes int64) {
	for i := range vals {
		bytes += datumBytes + int64(vals[i].VarBytes())
	}
	return bytes
}

// consolidate is Consolidate, after reserving memory for the encodings of the rows.
func (e *evaluator) consolidate(rows []Row) []Row {
	bytes := int64(0)
	for _, r := range rows {
		bytes += 2*rowBytes + int64(value.TextBytes(r.Vals))
	}
	e.reserve(bytes)
	return Consolidate(rows)
}

func (e *evaluator) poll() {
	if e.in.Watch == nil {
		return
	}
	if err := e.in.Watch(e.held + e.kept); err != nil {
		panic(Interrupted{err})
	}
}

func (e *evaluator) maxMemory() int64 { return cmp.Or(e.in.MaxMemory, DefaultMemory) }

// reserve fails unless the evaluation may hold that many more bytes for a moment.
func (e *evaluator) reserve(bytes int64) {
	if e.held+e.kept+bytes > e.maxMemory() && e.duplicates != nil {
		panic(OutOfMemory(e.maxMemory()))
	}
}

// allocate counts bytes that the running operator holds until it returns.
func (e *evaluator) allocate(bytes int64) {
	e.poll()
	e.reserve(bytes)
	e.held, e.allocated = e.held+bytes, e.allocated+bytes
	if most := max(MaxBytes, 2*e.maxMemory()); e.allocated > most && e.duplicates != nil {
		panic(TooLarge(fmt.Sprintf("the query makes more than the limit of %d GiB of rows: "+
			"prove a materialized view of it instead", most>>30)))
	}
}
