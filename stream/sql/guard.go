package sql

import (
	"fmt"
	"math"

	"weir/internal/invariant"
	"weir/stream/cost"
	"weir/stream/fn"
	"weir/stream/sql/bind"
	"weir/stream/sql/parse"
)

// guard is deferred to convert a panic during binding into an error. Binding is a pure function of
// the text and the catalog, so it panics identically on every validator and leaves no partial
// changes. It is therefore safe to reject the statement instead of stopping the node. Only a fault
// of this node's storage is re-raised.
func guard(err *error) {
	switch p := recover().(type) {
	case nil:
	case cost.Exhausted:
		*err = parse.TooMuchWork(p)
	case invariant.Fault:
		panic(p)
	default:
		*err = &Error{
			SQLState: bind.StateInternal, Message: "internal error while planning the statement",
			Detail: fmt.Sprint(p),
		}
	}
}

// metered fills in the maximum budgets for options that specify none, so that planning is never
// unbounded by accident.
func metered(o Options) Options {
	if o.Meter == nil {
		o.Meter = cost.New(cost.MaxWork)
	}
	if o.Calls == nil && o.Meter.On() {
		o.Calls = fn.NewMeter(math.MaxInt64, cost.MaxWork)
	}
	return o
}
