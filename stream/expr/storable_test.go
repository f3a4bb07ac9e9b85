package expr_test

import (
	"testing"

	"pgregory.net/rapid"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/row"
	"weir/stream/value"
	"weir/stream/value/valuetest"
)

// Writes do not validate computed values, so one that does not decode makes its table unreadable.
func TestResultsCanBeStored(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		drawn := map[expr.Column]value.Datum{}
		for _, id := range library.Functions() {
			types, result, _ := library.Lookup(id)
			call := &expr.Call{Fn: id, T: result}
			for i, typ := range types {
				call.Args = append(call.Args, expr.Column{Index: i, T: typ})
			}
			if expr.Check(call, types) != nil || expr.Draws(call) {
				continue
			}
			args := make([]value.Datum, len(types))
			for i, typ := range types {
				key := expr.Column{Index: i, T: typ}
				if drawn[key].IsNull() {
					drawn[key] = valuetest.Datum(t, typ, "argument")
				}
				args[i] = drawn[key]
			}
			d, failed := expr.EvalRow(call, args, fn.Env{Meter: &fn.Meter{Most: 1000, Left: 1000}})
			stored := row.AppendRowDatums(nil, []value.Datum{d})
			if _, err := row.DecodeRow([]value.Type{result}, stored); err != nil && failed == nil {
				t.Errorf("%s of %v: %v: %v", id, args, d, err)
			}
		}
	})
}
