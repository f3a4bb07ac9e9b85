package expr_test

import (
	"flag"
	"math"
	"strconv"
	"strings"
	"testing"
	"time"

	"weir/internal/cputime"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/value"
)

var worstCases = flag.Bool("worst-cases", false, "run TestWorstCases, which measures time")

// hardValues returns long values of a type on which searches, sorts and hash tables tend to be
// slow, or a few plain ones if the type has a fixed length.
func hardValues(t value.Type) (out []value.Datum) {
	const n = 1 << 17
	numbered := func(before, after string) string { // distinct items, descending
		var b strings.Builder
		for i := n / 16; i > 0; i-- {
			b.WriteString(before + strconv.Itoa(i) + after + ",")
		}
		return strings.TrimSuffix(b.String(), ",")
	}
	m := strings.Repeat("m", n/2)
	texts := []string{"-1", "30000", "true", "2020-01-01", "1 day"}
	switch t.Kind {
	case value.Text, value.Bytea:
		texts = []string{
			m + m, m + "tkowaysx", m[:4000] + "tkowaysx", "m", strings.Repeat("é", n/2),
			"a" + strings.Repeat("\u0301\u0323", n/4), strings.Repeat(" ", n), strings.Repeat("9", n),
			strings.Repeat("%m", 2000) + "x", "{" + numbered(`"`, `":0`) + "}", strings.Repeat("m.", n/2),
		}
	case value.JSONB:
		texts = []string{
			"{" + numbered(`"`, `":0`) + "}", "[" + numbered("", "") + "]", "[" + numbered(`["`, `"]`) + "]",
			strings.Repeat(`["`+m[:n/64]+`",`, 60) + "0" + strings.Repeat("]", 60), `"` + m + `"`,
		}
	case value.Array:
		texts = []string{"{" + numbered("", "") + "}", "{" + strings.Repeat("1,", n/16) + "1}", "{0}"}
	}
	for _, text := range texts {
		if d, err := value.Parse(text, t); err == nil {
			out = append(out, d)
		}
	}
	return out
}

// TestWorstCases calls each function as a block would, with all pairs of hard values, and fails if
// a call takes far more time than it is charged for.
func TestWorstCases(t *testing.T) {
	if !*worstCases {
		t.Skip("needs -worst-cases")
	}
	const callWork, unit, slack = 10_000, 20 * time.Microsecond, 60 * time.Millisecond
	known, calls := map[value.Type][]value.Datum{}, 0
	for _, id := range library.Functions() {
		types, result, _ := library.Lookup(id)
		call, long := &expr.Call{Fn: id, T: result}, false
		for i, of := range types {
			if _, ok := known[of]; !ok {
				known[of] = hardValues(of)
			}
			call.Args = append(call.Args, expr.Column{Index: i, T: of})
			if len(known[of]) == 0 {
				long = false
				break
			}
			long = long || of.Kind.Class() == value.ClassBytes
		}
		if f, _ := library.Find(id); !long || f.Volatile || expr.Check(call, nil) != nil {
			continue
		}
		for first := range known[types[0]] {
			for other := range len(known[types[len(types)-1]]) {
				row := []value.Datum{known[types[0]][first]}
				for _, of := range types[1:] {
					row = append(row, known[of][other%len(known[of])])
				}
				env := fn.Env{Meter: fn.NewMeter(callWork, math.MaxInt32), Limits: fn.StoredLimits}
				env.Meter.Detailed, env.Meter.Patterns = true, true
				began := cputime.Now()
				_, _ = expr.EvalRow(call, row, env)
				if took := cputime.Now() - began; took > slack+unit*time.Duration(env.Meter.Units) {
					t.Errorf("%s of values %d and %d: %v for %d units", id, first, other, took, env.Meter.Units)
				}
				if calls++; len(types) == 1 {
					break
				}
			}
		}
	}
	t.Logf("%d calls", calls)
}
