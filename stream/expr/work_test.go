package expr_test

import (
	"strings"
	"testing"

	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/value"
)

// workCall builds a call of a library function.
func workCall(t *testing.T, id fn.Func, args ...expr.Expr) expr.Expr {
	t.Helper()
	_, ret, ok := library.Lookup(id)
	if !ok {
		t.Fatalf("no function %s", id)
	}
	return &expr.Call{Fn: id, Args: args, T: ret}
}

// TestLongArguments checks that both evaluators charge the same work for calls with long arguments,
// and reject the same calls.
func TestLongArguments(t *testing.T) {
	text, doc := value.Of(value.Text), value.Of(value.JSONB)
	input := []value.Type{text, doc, value.Of(value.Float8)}
	var rows [][]value.Datum
	for _, n := range []int{0, 40, 3000, 60_000, 9, 500} {
		j, err := value.Parse(`{"a": ["`+strings.Repeat("x", n)+`", 1]}`, doc)
		if err != nil {
			t.Fatal(err)
		}
		rows = append(rows, []value.Datum{
			value.NewText(strings.Repeat("ab ", n/3)), j, value.NewFloat(value.Float8, float64(n)),
		}, []value.Datum{value.NullDatum, j, value.NullDatum})
	}
	s, j, f := expr.Column{Index: 0, T: text}, expr.Column{Index: 1, T: doc},
		expr.Column{Index: 2, T: input[2]}
	lit := func(s string) expr.Expr { return expr.Const{D: value.NewText(s), T: text} }
	call := func(id fn.Func, args ...expr.Expr) expr.Expr { return workCall(t, id, args...) }
	fails := call("cast(text):int4", s)
	for _, e := range []expr.Expr{
		call("upper(text)", s), call("like(text,text)", s, lit("%b%b%z")),
		call("like(text,text)", s, s), call("textregexeq(text,text)", s, lit("a*a*b")),
		call("textregexeq(text,text)", lit("abc"), call("left(text,int4)", s,
			expr.Const{D: value.NewInt4(9), T: value.Of(value.Int4)})),
		call("regexp_count(text,text)", s, lit("a| ")), call("reverse(text)", s),
		call("jsonb_object_field_text(jsonb,text)", j, lit("a")),
		call("jsonb_path_exists(jsonb,text)", j, lit("$.a[*] ? (@ > 1)")),
		call("contains(jsonb,jsonb)", j, j), call("sin(float8)", f), call("md5(text)", s),
		call("concat(text,text)", call("cast(int4):text", fails), call("md5(text)", s)),
		call("any.textregexeq(text,text[])", s, expr.Const{
			D: value.NewArray(text, []value.Datum{value.NewText("x"), value.NewText("b+ $")}),
			T: value.ArrayOf(text),
		}),
	} {
		for _, most := range []int64{5, 60, 10_000} {
			checkMetered(t, input, rows, e, most)
		}
	}
}

// TestCallWork checks that a call fails when it exceeds the per-call limit, even in the middle of a
// regular expression match, and that all calls fail once the total budget is exhausted.
func TestCallWork(t *testing.T) {
	text := value.Of(value.Text)
	col := expr.Column{Index: 0, T: text}
	pattern := expr.Const{D: value.NewText("a*a*a*b"), T: text}
	slow := workCall(t, "textregexeq(text,text)", col, pattern)
	row := []value.Datum{value.NewText(strings.Repeat("a", 60_000))}
	eval := func(most, left int64) (units int64, err *value.Error) {
		m := &fn.Meter{Most: most, Left: left}
		_, err = expr.EvalRow(slow, row, fn.Env{Meter: m})
		return m.Units, err
	}
	units, err := eval(1<<40, 1<<40)
	if err != nil || units < 10_000 {
		t.Fatalf("%d units, %v", units, err)
	}
	if n, err := eval(units, units); err != nil || n != units {
		t.Fatalf("a call that takes just what it may: %d units, %v", n, err)
	}
	if n, err := eval(units-1, 1<<40); err != fn.ErrCallWork || n != units {
		t.Fatalf("a call that takes one unit more: %d units, %v", n, err)
	}
	if n, err := eval(100, 1<<40); err != fn.ErrCallWork || n > 110 {
		t.Fatalf("a call that may take 100 units took %d, %v", n, err)
	}
	m := &fn.Meter{Most: 1 << 40, Left: 100}
	p, _ := expr.Compile(slow)
	rows := [][]value.Datum{row, row, row, row}
	_, errs := p.Eval(batch.FromRows([]value.Type{text}, rows, nil), fn.Env{Meter: m})
	if !m.Out() || len(errs) != len(rows) || m.Units > 110 {
		t.Fatalf("four calls that may take 100 units together took %d, %d errors", m.Units, len(errs))
	}
}
