package expr

import (
	"encoding/binary"

	"weir/stream/fn"
	"weir/stream/value"
)

// Row is a record of the values of Args, which T names: ROW(a, b), and a row of a relation as a
// value. It is never NULL.
type Row struct {
	Args []Expr // as many as T has fields
	T    value.Type
}

// Field is a field of a record, NULL if the record is.
type Field struct {
	Arg   Expr
	Index int // from 0
	T     value.Type
}

// Type implements Expr.
func (e *Row) Type() value.Type { return e.T }

// Type implements Expr.
func (e *Field) Type() value.Type { return e.T }

func (*Row) isExpr()   {}
func (*Field) isExpr() {}

// NewField is a field of a record: of a row that is spelled out, its operand.
func NewField(arg Expr, i int) Expr {
	if r, ok := arg.(*Row); ok {
		return r.Args[i]
	}
	return &Field{Arg: arg, Index: i, T: arg.Type().RecordFields()[i].Type}
}

func checkRow(e *Row) *value.Error {
	fields := e.T.RecordFields()
	if e.T.Kind != value.Record || len(fields) != len(e.Args) {
		return fn.Malformed("row of %d values under type %s", len(e.Args), e.T)
	}
	for i, a := range e.Args {
		if a.Type() != fields[i].Type {
			return fn.Malformed("field %d of type %s, not %s", i, a.Type(), fields[i].Type)
		}
	}
	return nil
}

func checkField(e *Field) *value.Error {
	fields := e.Arg.Type().RecordFields()
	if e.Index < 0 || e.Index >= len(fields) || fields[e.Index].Type != e.T {
		return fn.Malformed("field %d of type %s of %d fields", e.Index, e.T, len(fields))
	}
	return nil
}

// sameFields refuses records among operands whose fields differ in number or type from those of
// t; names and modifiers may.
func sameFields(args []Expr, t value.Type) *value.Error {
	if !t.HoldsRows() {
		return nil
	}
	for _, a := range args {
		if a.Type().HoldsRows() && value.CheckComparable(a.Type(), t) != nil {
			return fn.Malformed("records of different fields")
		}
	}
	return nil
}

// rowNode puts the values of its operands into records.
type rowNode struct {
	args []node
	t    value.Type
}

func (c *rowNode) eval(r *run, sel []int32, n int) fn.Operand {
	r.count(sel, n, len(c.args))
	args, whole := make([]fn.Operand, len(c.args)), make([]fn.Texts, len(c.args))
	defer r.release(r.held)
	for j, a := range c.args {
		args[j] = r.operand(a, sel, n)
	}
	if !r.env.Meter.AffordsResults(textBytes(args, 0, n)) {
		return r.stop(sel, n, rowFunc, c.t)
	}
	for j := range args {
		whole[j] = fn.TextsOf(args[j].Vec)
	}
	out, limit := value.NewVec(c.t, n), r.env.Limits.MaxValue()
	for i := range n {
		out.Bytes = binary.AppendUvarint(out.Bytes, uint64(len(args)))
		for j, a := range args {
			out.Bytes = value.AppendRecordField(out.Bytes, whole[j].Datum(a.Vec, i&a.Mask))
			if len(out.Bytes)-int(out.Offs[i]) > limit {
				break
			}
		}
		if r.hold(int64(len(out.Bytes))); len(out.Bytes)-int(out.Offs[i]) > limit {
			r.env.Meter.Made(textBytes(args, i, i+1))
			out.Bytes = out.Bytes[:out.Offs[i]]
			r.fail(rowAt(sel, i), rowFunc, r.env.Limits.TooLong())
			out.AppendNull()
			continue
		}
		out.EndBytes()
	}
	return fn.Column(out)
}

// rowFunc is what errors name.
const rowFunc fn.Func = "row()"

// fieldNode takes a field out of records.
type fieldNode struct {
	arg   node
	index int
	t     value.Type
}

func (c *fieldNode) eval(r *run, sel []int32, n int) fn.Operand {
	r.count(sel, n, 1)
	arg := c.arg.eval(r, sel, n)
	if m := r.env.Meter; m.IsDetailed() {
		for i := range n {
			m.Surcharge(int64(c.index + len(arg.Text(i))/fieldBytes))
		}
		if m.Out() {
			return r.stop(sel, n, rowFunc, c.t)
		}
	}
	whole := fn.TextsOf(arg.Vec)
	if arg.Mask == 0 {
		n = 1
	}
	out := value.NewVec(c.t, n)
	for i := range n {
		if d := whole.Datum(arg.Vec, i); d.IsNull() {
			out.AppendNull()
		} else {
			out.AppendDatum(value.RecordField(d, c.index))
		}
	}
	return fn.Operand{Vec: out, Mask: arg.Mask}
}

func evalRowForm(e *Row, row []value.Datum, env fn.Env) (value.Datum, *value.Error) {
	env.Meter.Calls(int64(len(e.Args)))
	fields := make([]value.Datum, 0, 8) // on the stack, for most records
	for _, a := range e.Args {
		d, err := EvalRow(a, row, env)
		if err != nil {
			return value.NullDatum, err
		}
		fields = append(fields, d)
	}
	size := value.TextBytes(fields)
	if size > env.Limits.MaxValue() {
		return value.NullDatum, env.Limits.TooLong()
	}
	if env.Meter.Made(int64(size)); env.Meter.Overdrawn() {
		return value.NullDatum, fn.ErrWork
	}
	d := value.NewRecord(fields)
	if len(d.S) > env.Limits.MaxValue() {
		return value.NullDatum, env.Limits.TooLong()
	}
	return d, nil
}

func evalField(e *Field, row []value.Datum, env fn.Env) (value.Datum, *value.Error) {
	env.Meter.Calls(1)
	d, err := EvalRow(e.Arg, row, env)
	if err != nil || d.IsNull() {
		return value.NullDatum, err
	}
	env.Meter.Surcharge(int64(e.Index + len(d.S)/fieldBytes))
	return value.RecordField(d, e.Index), nil
}

// rowForm reads the operands of a row: as many as its type has.
func (d *decoder) rowForm(depth int) Expr {
	e := &Row{T: d.typ()}
	for range e.T.EachField() {
		e.Args = append(e.Args, d.expr(depth-1))
		if d.bad {
			return nil
		}
	}
	return e
}

func (d *decoder) fieldForm(depth int) Expr {
	i := d.uvarint()
	e := &Field{Arg: d.expr(depth - 1)}
	if d.bad {
		return nil
	}
	fields := e.Arg.Type().RecordFields()
	if i >= uint64(len(fields)) {
		d.fail()
		return nil
	}
	e.Index, e.T = int(i), fields[i].Type
	return e
}
