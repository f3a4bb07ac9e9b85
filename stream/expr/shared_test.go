package expr

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"weir/stream/batch"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/value"
)

// repeating generates a random condition over a text that repeats the same few calls.
func repeating(r *rand.Rand, depth int) Expr {
	text, boolean := value.Of(value.Text), value.Of(value.Bool)
	call := func(id fn.Func, args ...Expr) Expr {
		_, t, _ := library.Lookup(id)
		return &Call{Fn: id, Args: args, T: t}
	}
	if depth == 0 {
		s := Column{Index: 0, T: text}
		x := []Expr{
			call("lower(text)", s), call("lower(text)", s), call("upper(text)", call("lower(text)", s)),
			call("cast(int4):text", call("cast(text):int4", s)),
		}[r.IntN(4)]
		return call("eq(text,text)", x, Const{D: value.NewText(fmt.Sprint(r.IntN(4))), T: text})
	}
	a, b, c := repeating(r, depth-1), repeating(r, r.IntN(depth)), repeating(r, r.IntN(depth))
	return []Expr{
		&And{Args: []Expr{a, b}}, &Or{Args: []Expr{a, b, c}}, &Coalesce{Args: []Expr{a, b}, T: boolean},
		&Case{Whens: []Expr{a}, Thens: []Expr{b}, Else: c, T: boolean},
	}[r.IntN(4)]
}

// TestSharedCallsKeepResultsAndWork checks that sharing calls changes neither results nor metering,
// even if rows fail, texts are long enough to be charged for, or the budget runs out part-way.
func TestSharedCallsKeepResultsAndWork(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	shared := 0
	for range 3000 {
		e := repeating(r, 1+r.IntN(3))
		pool := []value.Datum{
			value.NewText("0"), value.NewText("1"), value.NewText("2"), value.NewText("3"),
			value.NullDatum, value.NewText(strings.Repeat("0", 5000)), value.NewText("x"),
		}[:4+r.IntN(4)]
		var rows [][]value.Datum
		for range 1 + r.IntN(60) {
			rows = append(rows, []value.Datum{pool[r.IntN(len(pool))]})
		}
		b, left := batch.FromRows([]value.Type{value.Of(value.Text)}, rows, nil), r.Int64N(1<<r.IntN(12))
		eval := func(c *compiler) string {
			m := &fn.Meter{Most: 1 << 20, Left: left}
			out, errs := (&Program{root: c.compile(e), t: e.Type(), col: -1}).Eval(b, fn.Env{Meter: m})
			said := fmt.Sprint(*m)
			for _, e := range errs {
				said += fmt.Sprint(e.Row, e.Fn, e.Err)
			}
			for i := range b.Len {
				said += fmt.Sprint(out.Datum(i))
			}
			shared += len(c.slots)
			return said
		}
		if got, want := eval(newCompiler(e)), eval(&compiler{}); got != want {
			t.Fatalf("%v over %v:\n%s\nwant\n%s", e, rows, got, want)
		}
	}
	if shared < 2000 {
		t.Errorf("only %d calls were shared", shared)
	}
}
