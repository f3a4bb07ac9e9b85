package sql

import (
	"fmt"
	"math"

	"weir/internal/invariant"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
)

// guard turns what breaks while a statement is bound into its refusal. Binding is a pure function
// of text and catalog, and changes nothing: it breaks at every validator alike, and costs the
// statement, not the node. Only trouble of this node's disk passes.
func guard(err *error) {
	switch p := recover().(type) {
	case nil:
	case cost.Exhausted:
		*err = parse.TooMuchWork(p)
	case invariant.Fault:
		panic(p)
	default:
		*err = &Error{
			SQLState: scope.StateInternal, Message: "the statement met an internal error",
			Detail: fmt.Sprint(p),
		}
	}
}

// metered gives options that name no budget the largest one, so that nobody plans without a bound
// by omission.
func metered(o Options) Options {
	if o.Meter == nil {
		o.Meter = cost.New(cost.MaxWork)
	}
	if o.Calls == nil && o.Meter.On() {
		o.Calls = expr.NewMeter(math.MaxInt64, cost.MaxWork)
	}
	return o
}
