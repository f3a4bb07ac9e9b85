package machine_test

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"weir/stream/batch"
	"weir/stream/engine"
	"weir/stream/state"
	"weir/stream/streamtest/machine"
	"weir/stream/value"
	"weir/stream/vectorized"
)

func heapStats() (s runtime.MemStats) {
	runtime.GC()
	runtime.ReadMemStats(&s)
	return s
}

// Each query would take more than a gigabyte. It must be refused before it has allocated much more
// than its limit, garbage included.
func TestQueriesReserveBeforeTheyAllocate(t *testing.T) {
	const limit = 16 << 20
	const (
		short = "(SELECT g, md5(g::text) AS s FROM generate_series(1, 30000) g) t"
		long  = "(SELECT g, repeat('x', 60000) || g AS s FROM generate_series(1, 100) g) t"
	)
	many := func(format string) string { return strings.Repeat(format+", ", 99) + format }
	refused := errors.New("refused")
	for name, query := range map[string]string{
		"running string_agg": "SELECT string_agg(s, ',') OVER (ORDER BY g) FROM " + short,
		"sliding array_agg": "SELECT array_agg(s) OVER (ORDER BY g ROWS BETWEEN CURRENT ROW AND " +
			"1500 FOLLOWING) FROM (SELECT g, repeat('x', 5000) AS s FROM generate_series(1, 800) g) t",
		"a long first_value": "SELECT first_value(CASE WHEN g = 1 THEN repeat(s, 2000) END) " +
			"OVER (ORDER BY g ROWS BETWEEN 40000 PRECEDING AND 1 FOLLOWING) FROM " + short,
		"many arguments": "SELECT length(concat(" + many("repeat(chr(g), 900000 + g)") + ")) " +
			"FROM generate_series(65, 76) g",
		"medium results": "SELECT length(repeat(s, 2000) || repeat(s, 1999)) FROM " + short,
		"a constant in a branch": "SELECT coalesce(nullif(s, s), repeat('x', 1000000)) = s FROM " +
			short,
		"a wide join": "SELECT t.s, u.g FROM " + long +
			" JOIN generate_series(1, 300) u(g) ON t.g <> u.g",
	} {
		m := machine.New(engine.Limits{})
		p, err := m.Bind(query)
		if err != nil {
			t.Fatal(name, err)
		}
		for _, x := range []engine.VectorizedExecutor{nil, &vectorized.Executor{}} {
			before := heapStats().TotalAlloc
			_, err := m.Eng.Answer(p, engine.Env{Vectorized: x, Watch: func(held int64) error {
				if held > limit {
					return refused
				}
				return nil
			}})
			if got := heapStats().TotalAlloc - before; !errors.Is(err, refused) || got > 20*limit {
				t.Errorf("%s, vectorized %v: %v after %d MiB", name, x != nil, err, got>>20)
			}
		}
	}
}

// A quadratic search would compare 2^44 bytes in each call.
func TestCraftedNeedleDoesNotStallFunctions(t *testing.T) {
	// "tkowaysx" has the Rabin-Karp hash of "mmmmmmmm".
	const text, needle = "repeat('m', 8000000)", "(repeat('m', 4000000) || 'tkowaysx')"
	for call, want := range map[string]int64{
		"strpos(%s, %s)":                         0,
		"position(%[2]s::bytea IN %[1]s::bytea)": 0,
		"length(replace(%s, %s, ''))":            8000000,
		"length(split_part(%s, %s, -1))":         8000000,
		"length(split_index(%s, %s, 0))":         8000000,
		"cardinality(string_to_array(%s, %s))":   1,
	} {
		m := machine.New(engine.Limits{})
		p, err := m.Bind("SELECT " + fmt.Sprintf(call, text, needle))
		if err != nil {
			t.Fatal(call, err)
		}
		a, err := m.Answer(p, func(int64) error { return nil })
		if err != nil || a.Fault != nil || a.Rows().Rows[0][0].I != want {
			t.Errorf("%s: %v, %+v", call, err, a)
		}
	}
}

func TestIdleViewsKeepNoBuffers(t *testing.T) {
	const views, rows = 60, 1000
	m := machine.New(engine.Limits{})
	text := "CREATE STREAM s (id int);"
	for i := range views { // each fills the buffers of an aggregate, and stores nothing
		text += fmt.Sprintf("CREATE MATERIALIZED VIEW v%d AS SELECT count(*) FROM s "+
			"GROUP BY repeat('x', 3000) || id HAVING count(*) > 1;", i)
	}
	if err := m.Exec(text); err != nil {
		t.Fatal(err)
	}
	var input [][]value.Datum
	for i := range int32(rows) {
		input = append(input, []value.Datum{value.NewInt4(i)})
	}
	before := heapStats().HeapAlloc
	b := batch.FromRows([]value.Type{value.Of(value.Int4)}, input, nil)
	if _, err := m.Step(map[string]machine.Input{"s": {Rows: b}}); err != nil {
		t.Fatal(err)
	}
	kept := int(heapStats().HeapAlloc - before)
	m.Eng.Operators(func(_ engine.StreamID, r *state.Runs) {
		_, bytes := r.Size()
		kept -= bytes + bytes/4
	})
	if kept > engine.MaxScratchBytes*5/4 { // the sizes of buffers are estimates
		t.Errorf("the views keep %d MiB beside their state", kept>>20)
	}
}
