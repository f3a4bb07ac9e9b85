package vectorized_test

import (
	"math"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"weir/stream/batch"
	"weir/stream/engine"
	"weir/stream/streamtest/machine"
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

func TestScalarSubqueriesEqualCircuit(t *testing.T) { check(t, scalarQuery) }

// TestIntegersComparedWithOtherNumbers checks that the fast path for a comparison of a cast integer
// agrees with the general evaluator, including at the limits of the type and where several integers
// round to the same double precision value.
func TestIntegersComparedWithOtherNumbers(t *testing.T) {
	w := newWorld(t)
	ints := []int64{
		math.MinInt64, math.MinInt64 + 1, -3, -2, 0, 2, 3, 1 << 53, 1<<53 + 1, 1<<53 + 2,
		math.MaxInt64 - 1, math.MaxInt64,
	}
	var rows [][]value.Datum
	for _, n := range ints {
		rows = append(rows, make([]value.Datum, len(w.Types("x"))))
		rows[len(rows)-1][2] = value.NewInt8(n)
	}
	w.pieces[w.Cat.Lookup("x").ID] = []*batch.Batch{batch.FromRows(w.Types("x"), rows, nil)}
	for _, number := range []string{
		"2.5", "-2.5", "2.00", "0.0", "9223372036854775806.5", "-9223372036854775807.5",
		"9223372036854775807.0", "-1e30", "2.5::float8", "'-0'::float8", "9007199254740992::float8",
		"'NaN'::float8", "'-Infinity'::float8", "9223372036854775807::float8", "9223372036854775807",
		"-9223372036854775808",
	} {
		for _, op := range operators {
			for _, where := range []string{"n" + op + number, number + op + "n"} {
				p, err := w.Bind("SELECT n FROM x WHERE " + where)
				if err != nil {
					t.Fatal(err)
				}
				want, err := w.Eng.Query(p, engine.Env{History: w})
				if err != nil {
					t.Fatal(err)
				}
				got, err := w.answer(p, &vectorized.Executor{}, nil)
				if err := machine.Agree(want, got, err); err != nil {
					t.Errorf("%s: %v", where, err)
				}
			}
		}
	}
}
