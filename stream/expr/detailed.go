package expr

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// What a call counts as under a detailed meter, in plain calls. The weights follow from types
// alone, so that a faster implementation of a function changes no result.
const (
	weightMachine = 1  // booleans, integers and floats in and out
	weightTest    = 4  // a boolean from other types: comparisons, LIKE
	weightScalar  = 12 // times, intervals, parsing; and any call that is evaluated for a single row
	weightLong    = 32 // makes a text, a document, an array or a numeric
	weightBatch   = 32 // once for a batch, however few rows it has
)

func weightOf(e *Call) int64 {
	if c := e.T.Kind.Class(); c == value.ClassBytes || c == value.ClassDecimal {
		return weightLong
	}
	plain := machine(e.T.Kind)
	for _, a := range e.Args {
		plain = plain && machine(a.Type().Kind)
	}
	switch {
	case plain:
		return weightMachine
	case e.T.Kind == value.Bool:
		return weightTest
	}
	return weightScalar
}

func machine(k value.Kind) bool {
	switch k {
	case value.Bool, value.Int2, value.Int4, value.Int8, value.Float4, value.Float8:
		return true
	}
	return false
}

// longNode charges a detailed meter for the texts, documents or arrays that a node makes. A long
// constant in a branch is copied for each row, without any call.
type longNode struct {
	node
	t value.Type
}

func (l longNode) eval(r *run, sel []int32, n int) fn.Operand {
	m := r.env.Meter
	if !m.IsDetailed() {
		return l.node.eval(r, sel, n)
	}
	if m.Out() {
		for i := range n {
			r.fail(rowAt(sel, i), "", fn.ErrWork)
		}
		return fn.Single(allNull(l.t, 1))
	}
	o := l.node.eval(r, sel, n)
	if v := o.Vec; v.Len() > 0 {
		size := int64(v.Offs[v.Len()] - v.Offs[0])
		if o.Mask == 0 {
			size *= int64(n)
		}
		m.Made(size)
	}
	return o
}
