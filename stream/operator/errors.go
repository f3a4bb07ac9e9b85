package operator

import (
	"crypto/sha256"
	"unicode/utf8"

	"weir/stream/batch"
	"weir/stream/fn"
	"weir/stream/row"
	"weir/stream/value"
)

// Bounds of a row of an error relation, in bytes. They keep its key (the first four columns)
// within the limit of keys.
const (
	MaxErrorExpression = 128  // longer names are cut at a character
	MaxErrorInput      = 512  // longer rows keep a head and the SHA-256 of the whole
	MaxErrorText       = 1024 // the readable form is cut at a character
)

// ErrorInputHead is the length of the head that is kept of a long row.
const ErrorInputHead = MaxErrorInput - sha256.Size

// SinkOp is the operator number of the materialisation; plan nodes count from 1 in preorder.
const SinkOp = 0

// ErrorTypes are the columns of an error relation: operator, expression, sqlstate, input,
// input_text. The first four are its key.
func ErrorTypes() []value.Type {
	return []value.Type{
		value.Of(value.Int4), value.Of(value.Text), value.Of(value.Text), value.Of(value.Bytea),
		value.Of(value.Text),
	}
}

// ErrorKey are the key columns of an error relation.
func ErrorKey() []int { return []int{0, 1, 2, 3} }

// Errors collects the error rows of one view in one step.
type Errors struct {
	b     *batch.Builder // nil until a row fails
	input []byte
	text  []byte
	ctx   *Context // that pays for them; nil: none
	// raised has, for each SQLSTATE, the least error of a routine or a domain; see Explain.
	raised map[string]*value.Error
}

// ErrorWork is the work of recording a failed row, beside one unit for each of its columns.
const ErrorWork = 8

// ChargeTo makes a step pay for the error rows that are added.
func (e *Errors) ChargeTo(ctx *Context) { e.ctx = ctx }

// NewErrors returns an empty collection.
func NewErrors() *Errors { return &Errors{} }

// Add records that row i of cols, counted weight times, failed.
func (e *Errors) Add(op int, expression, sqlState string, cols []*value.Vec, i int, weight int64) {
	e.input = row.AppendRow(e.input[:0], cols, i)
	if e.ctx != nil {
		e.ctx.Charge(int64(ErrorWork+len(cols)), batch.StoredByteWeight*int64(len(e.input)))
		for _, c := range cols { // for the text form
			e.ctx.Surcharge(fn.ElementCalls * int(c.ElementsAt(i)))
		}
	}
	e.input = CutErrorInput(e.input)
	e.text = e.text[:0]
	for j, c := range cols {
		e.text = appendErrorText(e.text, j, c.Datum(i))
	}
	if e.b == nil {
		e.b = batch.NewBuilder(ErrorTypes(), 0)
	}
	e.b.Cols[0].AppendInt(int64(op))
	e.b.Cols[1].AppendBytes([]byte(CutText(expression, MaxErrorExpression)))
	e.b.Cols[2].AppendBytes([]byte(sqlState))
	e.b.Cols[3].AppendBytes(e.input)
	e.b.Cols[4].AppendBytes([]byte(CutText(string(e.text), MaxErrorText)))
	e.b.Close(weight)
}

// AddError is Add for the error of an expression, which may have called a routine.
func (e *Errors) AddError(op int, expression string, of fn.RowError, b *batch.Batch) {
	err := of.Err
	if old := e.raised[err.SQLState]; err.Fields != nil && (old == nil || err.Msg < old.Msg) {
		if e.raised == nil {
			e.raised = map[string]*value.Error{}
		}
		e.raised[err.SQLState] = err
	}
	e.Add(op, expression, err.SQLState, b.Cols, of.Row, b.Weight(of.Row))
}

// Explain returns what a routine has raised with the SQLSTATE of a query's error, or else that
// error, which may be nil. Error rows have no messages.
func (e *Errors) Explain(fault *value.Error) *value.Error {
	if fault != nil && e.raised[fault.SQLState] != nil {
		return e.raised[fault.SQLState]
	}
	return fault
}

// AddFrom records row i of an error relation as a failure of another operator.
func (e *Errors) AddFrom(op int, rows *batch.Batch, i int) {
	if e.b == nil {
		e.b = batch.NewBuilder(ErrorTypes(), 0)
	}
	failed := rows.Row(i)
	failed[0] = value.NewInt4(int32(op))
	e.b.Add(failed, rows.Weight(i))
}

// Keep discards the collected rows for which keep, given their operator and input, returns false.
func (e *Errors) Keep(keep func(op int64, input string) bool) {
	rows := e.Rows()
	if e.b = nil; rows == nil {
		return
	}
	for i := range rows.Len {
		if op := rows.Cols[0].Ints[i]; keep(op, rows.Cols[3].Datum(i).S) {
			e.AddFrom(int(op), rows, i)
		}
	}
}

// Rows returns what was collected; nil for nothing.
func (e *Errors) Rows() *batch.Batch {
	if e.b == nil {
		return nil
	}
	return RowsOrNil(e.b.Batch())
}

// CutErrorInput bounds an encoded row: a long one keeps its head, then its SHA-256.
func CutErrorInput(b []byte) []byte {
	if len(b) <= MaxErrorInput {
		return b
	}
	h := sha256.Sum256(b)
	return append(b[:ErrorInputHead], h[:]...)
}

// CutText cuts s to at most n bytes at a character.
func CutText(s string, n int) string {
	if len(s) <= n {
		return s
	}
	for n > 0 && !utf8.RuneStart(s[n]) {
		n--
	}
	return s[:n]
}

// appendErrorText appends one value in PostgreSQL's text form.
func appendErrorText(dst []byte, col int, d value.Datum) []byte {
	if col > 0 {
		dst = append(dst, ", "...)
	}
	if d.IsNull() {
		return append(dst, "NULL"...)
	}
	return value.AppendText(dst, d)
}
