package expr

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// The weight of a call under a detailed meter, as a number of plain calls. Weights depend only on
// types, so that optimising the implementation of a function cannot change metering.
const (
	weightMachine = 1  // only booleans, integers and floats
	weightTest    = 4  // a boolean computed from other types: comparisons, LIKE
	weightScalar  = 12 // times, intervals, parsing; also any call evaluated for a single row
	weightLong    = 32 // returns a text, document, array or numeric
	weightBatch   = 32 // charged once per batch, regardless of its size
)

// Each argument beyond freeArguments adds weightArgument.
const freeArguments, weightArgument = 8, 4

func weightOf(e *Call) int64 {
	return weightOfTypes(e) + weightArgument*int64(max(0, len(e.Args)-freeArguments))
}

func weightOfTypes(e *Call) int64 {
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

// longNode wraps a node that produces texts, documents or arrays, and charges a detailed meter for
// their size. This also covers a long constant in a branch, which is copied for each row without
// any function call.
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
		return r.stop(sel, n, "", l.t)
	}
	o := l.node.eval(r, sel, n)
	if v := o.Vec; v.Len() > 0 {
		size := int64(v.Offs[v.Len()] - v.Offs[0])
		if o.Mask == 0 {
			size *= int64(n)
		}
		if m.Made(size); m.Out() { // before a single value is copied for each row
			return r.stop(sel, n, "", l.t)
		}
	}
	return o
}
