package machine_test

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"weir/protocol"
	"weir/stream/engine"
	"weir/stream/fn"
	"weir/stream/oracle"
	"weir/stream/streamtest/machine"
)

// randomPattern generates a random pattern that cannot produce an empty match.
func randomPattern(r *rand.Rand, depth int) string {
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	if depth == 0 {
		return one("A", "B", "C")
	}
	x, y := randomPattern(r, depth-1), randomPattern(r, r.IntN(depth))
	return one(x+" "+y, "("+x+" | "+y+")", "("+x+")"+one("+", "+?", "{2}", "{1,2}", "{1,3}?"),
		x+" ("+y+")"+one("*", "*?", "?", "??"), "("+x+")"+one("*", "*?", "{,2}")+" "+y)
}

// randomMatch generates a random query over rows in which equal values have different
// representations.
func randomMatch(r *rand.Rand) string {
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	var rows []string
	for i := range 4 + r.IntN(9) {
		rows = append(rows, fmt.Sprintf("(timestamp '2026-01-01 00:00:%02d', %s::int, %s::numeric, "+
			"%s::float8, %s::text, %s::interval)", i-i%(1+r.IntN(2)), one("0", "1", "2", "NULL"),
			one("1", "1.0", "1.000", "2.5", "NULL"), one("0", "'-0'", "1e300", "0.1", "'NaN'", "'Infinity'"),
			one("'a'", "'b'", "''", "NULL"), one("'1 month'", "'30 days'", "'1 s'")))
	}
	aggregate := func(columns ...string) string {
		return one("sum", "avg", "min", "max", "count") + "(" + one("", "", "DISTINCT ") +
			one("", "A.", "B.", "U.") + one(columns...) + ")"
	}
	condition := func() string {
		return one("true", "v > 0", "2 / v > 0", aggregate("v", "n", "f")+" < 3",
			aggregate("n", "i")+"::text <> '1.0'", "last(U.v, 1) <> next(v) OR prev(v) = 1",
			"first(A.v, 1) IS NULL OR count(B.*) < 2")
	}
	return fmt.Sprintf("WITH t (ts, v, n, f, s, i) AS (VALUES %s) SELECT * FROM t MATCH_RECOGNIZE ("+
		"ORDER BY ts MEASURES %s AS m1, FINAL %s AS m2, %s(s) AS m3, classifier() AS m4, "+
		"prev(B.v) AS m5 %s AFTER MATCH SKIP %s PATTERN ((%s) (A B C)??) "+
		"SUBSET U = (A, C) DEFINE A AS %s, B AS %s, C AS %s)",
		strings.Join(rows, ", "), aggregate("n", "f", "i"), aggregate("n", "f", "i"), one("min", "max"),
		one("ONE ROW PER MATCH", "ALL ROWS PER MATCH"), one("PAST LAST ROW", "TO NEXT ROW", "TO LAST U"),
		randomPattern(r, 1+r.IntN(3)), condition(), condition(), condition())
}

// TestRandomPatterns compares random patterns with the oracle. Their results, and their work
// with UnmeteredPatterns, are part of protocol version 2, so the digest of both must never change.
func TestRandomPatterns(t *testing.T) {
	const frozen = "b9ababf46e329258"
	r, m, digest := rand.New(rand.NewPCG(1, 2)), machine.New(engine.Limits{}), sha256.New()
	for range 600 {
		text := randomMatch(r)
		p, err := m.Bind(text)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		calls := fn.NewMeter(10_000, math.MaxInt64)
		got, err := m.Eng.Query(p, engine.Env{Calls: calls, MaxRows: 5000, Rules: protocol.For(2)})
		fmt.Fprintln(digest, calls.Units, err)
		if errors.Is(err, engine.ErrTooManyRows) {
			continue
		}
		want, failed := oracle.Eval(p, oracle.Input{})
		if err != nil || got.Errors != failed {
			t.Fatalf("%s: %v, and %d rows fail in the oracle", text, err, failed)
		}
		var rows []oracle.Row
		for _, vals := range got.Rows {
			rows = append(rows, oracle.Row{Vals: vals, Weight: 1})
		}
		if shown := show(oracle.Consolidate(rows)); shown != show(want) {
			t.Fatalf("%s gives\n%sthe oracle says\n%s", text, shown, show(want))
		}
		fmt.Fprint(digest, show(want))
	}
	if got := fmt.Sprintf("%.8x", digest.Sum(nil)); got != frozen {
		t.Errorf("the digest of rows and work is %s, not %s", got, frozen)
	}
}
