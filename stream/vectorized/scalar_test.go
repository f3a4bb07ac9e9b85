package vectorized_test

import (
	"math"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"weir/stream/batch"
	"weir/stream/engine"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/value"
	"weir/stream/vectorized"
)

var operators = []string{" < ", " <= ", " = ", " <> ", " >= ", " > "}

// scalarQuery generates a query with scalar subqueries, which may return no rows or several, or
// fail.
func scalarQuery(t *rapid.T) string {
	one := func(of ...string) string { return rapid.SampledFrom(of).Draw(t, "part") }
	compared := func() string {
		column, of := one("k", "n", "n", "id", "d", "f"), one("x", "x", "y")
		sub := "(SELECT " + strings.ReplaceAll(one("avg($) FROM @", "max($) FROM @", "min($) FROM @",
			"sum($) FROM @", "avg(f) FROM @", "count(*) FROM @", "avg($) FROM @ WHERE id < 0",
			"$ FROM @ WHERE id = 3", "$ FROM @ WHERE id < 2", "$ FROM @ WHERE id < 0"), "$", column) + ")"
		sub = one("", "", "", "1.5 * ", "1 / ") + strings.Replace(sub, "@", of, 1)
		if rapid.Bool().Draw(t, "mirrored") {
			return sub + one(operators...) + column
		}
		return column + one(operators...) + sub
	}
	where := one(compared(), compared(), compared()+one(" AND ", " OR ")+compared(),
		"id < 0 AND "+compared(), compared()+" AND 1 / (id - 20) = 0", "s > (SELECT min(s) FROM y)",
		strings.ReplaceAll("$ = (SELECT "+one("min", "max")+"($) FROM x)", "$", one("n", "d", "f", "s")))
	list := one("count(*)", "id, d, f", "sum(n), max(s)", "k, (SELECT s FROM y WHERE id = 1)")
	return "SELECT " + list +
		" FROM " + one("x", "x", "x", "(SELECT * FROM x ORDER BY k FETCH FIRST 70 ROWS WITH TIES) x") +
		" WHERE " + where
}

func TestScalarSubqueriesEqualCircuit(t *testing.T) {
	w, asked, answered := newWorld(t), 0, 0
	rapid.Check(t, func(t *rapid.T) {
		w.fill("x", shapes(300, 30, 2600).Draw(t, "x"))
		w.fill("y", shapes(30, 5, 1, 0).Draw(t, "y"))
		for range 6 {
			if asked++; w.agree(t, scalarQuery(t)) {
				answered++
			}
		}
	})
	if answered < asked/3 {
		t.Errorf("sweeps answered %d of %d queries", answered, asked)
	}
}

func TestUsualScalarSubqueriesAreVectorized(t *testing.T) {
	w := newWorld(t)
	w.fill("x", shape{Rows: 3000, Piece: 2500, Keys: 9, Step: 1, Nulls: true})
	for _, where := range []string{
		"n > (SELECT avg(n) FROM x)", "n = (SELECT max(n) FROM x)", "n > (SELECT n FROM x WHERE id = 7)",
	} {
		p, err := w.Bind("SELECT id FROM x WHERE " + where)
		if err != nil {
			t.Fatal(err)
		}
		if _, swept, err := w.answer(p, engine.Env{}, true); err != nil || !swept {
			t.Errorf("%s: %v, swept: %v", where, err, swept)
		}
	}
}

// TestIntegersComparedWithOtherNumbers checks that the fast path for a comparison of a cast integer
// agrees with the general evaluator, including at the limits of the type and where several integers
// round to the same double precision value.
func TestIntegersComparedWithOtherNumbers(t *testing.T) {
	w := newWorld(t)
	ints := []int64{
		math.MinInt64, math.MinInt64 + 1, -3, -2, 0, 2, 3, 1 << 53, 1<<53 + 1, 1<<53 + 2,
		math.MaxInt64 - 1, math.MaxInt64,
	}
	vec := value.NewVecInts(value.Of(value.Int8), ints, nil)
	rows := &batch.Batch{Len: len(ints), Cols: []*value.Vec{vec}}
	for number, quick := range map[string]bool{
		"2.5": true, "-2.5": true, "2.00": true, "0.0": true, "9223372036854775806.5": true,
		"-9223372036854775807.5": true, "9223372036854775807.0": false, "-1e30": false,
		"2.5::float8": true, "'-0'::float8": true, "9007199254740992::float8": true,
		"'NaN'::float8": false, "'-Infinity'::float8": false, "9223372036854775807::float8": false,
	} {
		for _, op := range operators {
			for _, where := range []string{"n" + op + number, number + op + "n"} {
				p, err := w.Bind("SELECT n FROM x WHERE " + where)
				if err != nil {
					t.Fatal(err)
				}
				pred := p.(*plan.Filter).Pred
				test := vectorized.Sweep{}.Filter(pred)
				if (test != nil) != quick {
					t.Errorf("%s is judged as integers: %v", where, test != nil)
				}
				var want []int32
				for i := range rows.Len {
					if d, _ := expr.EvalRow(pred, rows.Row(i), fn.Env{}); d.Bool() {
						want = append(want, int32(i))
					}
				}
				if test != nil && !slices.Equal(test(rows), want) {
					t.Errorf("%s: rows %v, want %v", where, test(rows), want)
				}
			}
		}
	}
}
