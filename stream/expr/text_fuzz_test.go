package expr_test

import (
	"fmt"
	"slices"
	"testing"

	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/value"
)

// FuzzTextArguments calls every function that takes text, and so reaches the parsers of format
// strings, encodings and identifiers. Both evaluators must agree, and return valid values.
func FuzzTextArguments(f *testing.F) {
	var calls []*expr.Call
	for _, id := range library.Functions() {
		args, result, _ := library.Lookup(id)
		call := &expr.Call{Fn: id, T: result}
		for i, typ := range args {
			call.Args = append(call.Args, expr.Column{Index: i, T: typ})
		}
		if slices.Contains(args, value.Of(value.Text)) && expr.Check(call, args) == nil &&
			!expr.Draws(call) {
			calls = append(calls, call)
		}
	}
	texts := [][2]string{
		{"2026-03-04 05:06:07.8 PM", `YYYY-MM-DD HH12:MI:SS.MS AM "x" FMDay`},
		{"-1,234.50", "S9G999D99"},
		{"2026-03-04 05:06", "yyyy-MM-dd HH:mm"},
		{`%2$-5s %L "a".b`, "YQ=="},
		{`a\001`, "escape"},
	}
	for i := range calls {
		pair := texts[i%len(texts)]
		f.Add(uint16(i), pair[0], pair[1], int16(3))
	}
	f.Fuzz(func(t *testing.T, which uint16, a, b string, n int16) {
		call := calls[int(which)%len(calls)]
		args, _, _ := library.Lookup(call.Fn)
		values := make([]value.Datum, len(args))
		for i, typ := range args {
			// The first text that is a valid value of the type; otherwise NULL.
			for _, text := range []string{
				[]string{a, b}[min(i, 1)], fmt.Sprint(n), "2026-03-04 05:06:07.891", "t", "{}",
			} {
				if d, err := value.Parse(text, typ); err == nil {
					values[i] = d
					break
				}
			}
		}
		checkMetered(t, args, [][]value.Datum{values}, call, 10_000)
	})
}
