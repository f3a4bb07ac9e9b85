package expr_test

import (
	"strings"
	"testing"

	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/value"
)

// A view may run speculatively with a part of its budget, so every budget that is not exhausted
// must give the same work.
func TestWorkOfFailedRowsDoesNotDependOnBudget(t *testing.T) {
	text := value.Of(value.Text)
	lit := func(s string) expr.Expr { return expr.Const{D: value.NewText(s), T: text} }
	p, err := expr.Compile(workCall(t, "concat(int4,text)",
		workCall(t, "cast(text):int4", expr.Column{T: text}),
		workCall(t, "regexp_replace(text,text,text,text)",
			lit(strings.Repeat("ab", 2000)), lit("[ab]*[cd]"), lit("x"), lit("g"))))
	if err != nil {
		t.Fatal(err)
	}
	rows := batch.FromRows([]value.Type{text}, [][]value.Datum{{value.NewText("x")}}, nil)
	work := func(budget int64) int64 {
		m := &fn.Meter{Most: 10_000, Left: budget, Detailed: true}
		if p.Eval(rows, fn.Env{Meter: m}); m.Out() {
			t.Fatalf("a budget of %d is exhausted", budget)
		}
		return m.Units
	}
	if small, large := work(100), work(100_000); small != large {
		t.Errorf("the work is %d with a small budget, and %d with a large one", small, large)
	}
}
