package machine_test

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"weir/stream/batch"
	"weir/stream/engine"
	"weir/stream/fn"
	"weir/stream/fn/aggregates"
	"weir/stream/oracle"
	"weir/stream/row"
	"weir/stream/sql"
	"weir/stream/streamtest/machine"
	"weir/stream/value"
)

var forecastSeed = flag.Uint64("forecast.seed", 1, "seed of TestForecastsUnderChanges")

func forecastMachine(t *testing.T, schema string) *machine.Machine {
	m := machine.New(engine.Limits{})
	if err := m.Exec(schema); err != nil {
		t.Fatal(err)
	}
	return m
}

// encodings returns the bytes of each copy of each row, sorted, so that equal means bit for bit.
func encodings(rows []oracle.Row) (out []string) {
	for _, r := range rows {
		for range r.Weight {
			out = append(out, string(row.AppendRowDatums(nil, r.Vals)))
		}
	}
	slices.Sort(out)
	return out
}

func once(rows [][]value.Datum) (out []oracle.Row) {
	for _, r := range rows {
		out = append(out, oracle.Row{Vals: r, Weight: 1})
	}
	return out
}

// checkedQuery runs a query in the engine, and requires the same rows and failures of the oracle.
func checkedQuery(t *testing.T, m *machine.Machine, query string) ([][]value.Datum, error) {
	t.Helper()
	p, err := m.Bind(query)
	if err != nil {
		return nil, err
	}
	want, failed := m.Oracle(p)
	got, err := m.Query(p)
	if err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	if got.Errors != failed || !slices.Equal(encodings(once(got.Rows)), encodings(once(want))) {
		t.Fatalf("%s:\nengine %v, %d errors\noracle %v, %d", query, got.Rows, got.Errors, want, failed)
	}
	if got.Fault != nil {
		return nil, got.Fault
	}
	return got.Rows, nil
}

// TestForecastsAgreeWithLibraries compares with what testdata/forecasts.py recorded.
func TestForecastsAgreeWithLibraries(t *testing.T) {
	text, err := os.ReadFile("testdata/forecasts.json")
	if err != nil {
		t.Fatal(err)
	}
	var cases []struct {
		Library, Query string
		Want           []*float64
	}
	if err := json.Unmarshal(text, &cases); err != nil || len(cases) == 0 {
		t.Fatal(len(cases), err)
	}
	for _, c := range cases {
		call, _, _ := strings.Cut(c.Query, " FROM")
		rows, err := checkedQuery(t, forecastMachine(t, ""), c.Query)
		var got []value.Datum
		for _, r := range rows {
			if r[0].Kind == value.Array {
				got = append(got, value.ArrayElems(r[0])...)
			} else {
				got = append(got, r[0])
			}
		}
		if err != nil || len(got) != len(c.Want) {
			t.Fatalf("%s: %d values, want %d; %v", call, len(got), len(c.Want), err)
		}
		worst := 0.0
		for i, want := range c.Want {
			if got[i].IsNull() != (want == nil) {
				t.Errorf("%s: value %d is NULL on one side only", call, i)
			} else if want != nil && got[i].F != *want {
				worst = max(worst, math.Abs(got[i].F / *want - 1))
			}
		}
		if t.Logf("%s differs from %s by %.0e", call, c.Library, worst); !(worst < 1e-10) {
			t.Fail()
		}
	}
}

func TestForecastEdgeCases(t *testing.T) {
	const steps = "(1, 1), (2, 3), (3, 5)"
	features := func(n int) string { return "cardinality(linreg(x" + strings.Repeat(", t", n) + "))" }
	season := func(n int) string { return fmt.Sprintf("holt_winters(x, 1, 0, 0, %d ORDER BY t)", n) }
	for _, c := range []struct{ call, rows, want string }{
		{"linreg(x, t)", steps + ", (NULL, 9), (9, NULL)", "{-1,2}"},
		{"linreg(x, t)", "(1, NULL::int)", "NULL"},
		{"linreg(x, t)", "(1, 7)", "{7,0}"},
		{"linreg(x, 4, t, t * 0.1::float8)", steps, "{-1,0,2,0}"},
		{"linreg(x, t + 1e15)", steps, "{-2.000000000000001e+15,2}"},
		{"linreg(x * 1e300::float8, t * 1e-300::float8)", steps, "22003"},
		{"linreg(x, t)", steps + ", (4, 'inf'::float8)", "{NaN,NaN}"},
		{features(aggregates.MaxFeatures), steps, "33"},
		{features(aggregates.MaxFeatures + 1), steps, "54023"},
		{"linreg(x)", steps, "42883"},
		{"linreg(x, t::text)", steps, "42883"},
		{"linreg(DISTINCT x, t)", steps, "0A000"},
		{"ewma(x, 0.5 ORDER BY t)", "(1, 8), (1, 0), (0, NULL), (NULL, 2)", "3"},
		{"ewma(x, 0.5 ORDER BY t DESC)", steps, "2.5"},
		{"ewma(x, 0.1 ORDER BY t)", "(1, 0.3), (2, 0.3), (3, 0.3)", "0.3"},
		{"ewma(x, 1.0 / t ORDER BY t)", "(1, 1), (2, 3)", "2"},
		{"ewma(x, 1 ORDER BY t)", "(1, 'inf'::float8), (2, 3)", "NaN"},
		{"ewma(x, t ORDER BY t)", steps, "22023"},
		{"ewma(x, 0 ORDER BY t)", steps, "22023"},
		{"ewma(x, NULL ORDER BY t)", steps, "22023"},
		{"ewma(x, 0.5)", steps, "42809"},
		// The square of these scores is out of range, which made them Infinity and 0.
		{"anomaly(x ORDER BY t)", "(1, -1), (2, 0), (3, 1), (4, 1e200::float8)", "1e+200"},
		{"anomaly(x ORDER BY t)", "(1, -1), (2, 0), (3, 1), (4, -1e-200::float8)", "-1e-200"},
		{"ewma(x, 0.5) OVER ()", steps, "42809"},
		{"holt_winters(x, 1, 1) OVER (ORDER BY t)", steps + ", (4, NULL)", "1 5 7 9"},
		{
			"holt_winters(x, 1, 0, 0, 3) OVER (ORDER BY t)", "(0, NULL), (1, 1), (2, NULL), (3, 5), (4, 1)",
			"NULL NULL NULL 1 3",
		},
		{"holt_winters(x, 1, 1, 0, 1, 10 ORDER BY t)", steps, "25"},
		{"holt_winters(x, 1, 0, 0, t ORDER BY t)", steps, "22023"},
		{"holt_winters(x, 1, 0, 0, 1, -1 ORDER BY t)", steps, "22023"},
		{"holt_winters(x, 1, 2 ORDER BY t)", steps, "22023"},
		{"holt_winters(x, 1, 0, 0, 1.5 ORDER BY t)", steps, "42883"},
		{season(aggregates.MaxPeriod), steps, "NULL"},
		{season(aggregates.MaxPeriod + 1), steps, "22023"},
		{
			"anomaly(x) OVER (ORDER BY t)", "(1, 2), (2, 2), (3, 2), (4, NULL), (5, 1)",
			"NULL NULL 0 NULL -Infinity",
		},
		{"round(anomaly(x) OVER ())", steps, "-2 0 2"},
		{"anomaly(x ORDER BY t)", steps + ", (0, 'NaN'::float8)", "NaN"},
	} {
		query := "SELECT " + c.call + " FROM (VALUES " + c.rows + ") v (t, x)"
		if strings.Contains(c.call, "OVER") {
			query += " ORDER BY t"
		}
		rows, err := checkedQuery(t, forecastMachine(t, ""), query)
		var got []string
		for _, r := range rows {
			if got = append(got, "NULL"); !r[0].IsNull() {
				got[len(got)-1] = value.Format(r[0])
			}
		}
		if text := strings.Join(got, " "); text != c.want && sqlState(err) != c.want {
			t.Errorf("%s gives %s, %v; want %s", query, text, err, c.want)
		}
	}
}

func sqlState(err error) string {
	if e := (*value.Error)(nil); errors.As(err, &e) {
		return e.SQLState
	}
	if e := (*sql.Error)(nil); errors.As(err, &e) {
		return e.SQLState
	}
	return ""
}

const readings = `CREATE TABLE r (id int PRIMARY KEY, k int, t int, x float8, y float8);`

// forecastQueries covers each function as an aggregate and over each kind of frame.
func forecastQueries() (out []string) {
	calls := []string{
		"linreg(y, x, t, x * 0.5::float8 + t%s)", "ewma(x, 0.3%s)", "ewma(x, t / 9.0%s)", "anomaly(x%s)",
		"holt_winters(x, 0.3, 0.2, 0.6, 3, 2%s)", "holt_winters(x, 0.3, 0.2, 0.6, 2 + t / 9%s)",
	}
	for i, call := range calls {
		filter := []string{"", " FILTER (WHERE id % 5 > 0)"}
		out = append(out, fmt.Sprintf("SELECT k, "+call+"%s AS v FROM r GROUP BY k", " ORDER BY t",
			filter[i%2]))
		for j, frame := range []string{
			"", "ROWS UNBOUNDED PRECEDING", "ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING",
			"ROWS UNBOUNDED PRECEDING EXCLUDE CURRENT ROW", "ROWS 4 PRECEDING",
			"RANGE BETWEEN 3 PRECEDING AND 1 PRECEDING", "GROUPS 2 PRECEDING EXCLUDE GROUP",
			"RANGE BETWEEN 2 PRECEDING AND UNBOUNDED FOLLOWING EXCLUDE TIES",
		} {
			out = append(out, fmt.Sprintf(
				"SELECT k, t, "+call+"%s OVER (PARTITION BY k ORDER BY t %s) AS v FROM r", "",
				filter[(i+j)%2], frame))
		}
	}
	return out
}

// drawReading draws a row. Times tie often, and the values of group 1 are sometimes extreme.
func drawReading(r *rand.Rand, id int32) []value.Datum {
	k := r.Int32N(2)
	number := func() value.Datum {
		odd := []float64{math.NaN(), math.Inf(-1), 1e300, -1e-300, 5e-324, math.Copysign(0, -1)}
		switch n := r.IntN(24); {
		case n < 2:
			return value.Datum{}
		case n < 6:
			return value.NewFloat(value.Float8, 0.1)
		case n < 10 && k == 1:
			return value.NewFloat(value.Float8, odd[r.IntN(len(odd))])
		}
		return value.NewFloat(value.Float8, 100+r.NormFloat64())
	}
	at := value.NewInt4(r.Int32N(10))
	if r.IntN(20) == 0 {
		at = value.Datum{}
	}
	return []value.Datum{value.NewInt4(id), value.NewInt4(k), at, number(), number()}
}

// TestForecastsUnderChanges inserts, updates and deletes rows at any time of their series. Every
// view must equal the oracle bit for bit after each step, and so must the same query.
func TestForecastsUnderChanges(t *testing.T) {
	queries, schema := forecastQueries(), readings
	for i, q := range queries {
		schema += fmt.Sprintf("CREATE MATERIALIZED VIEW v%d AS %s;", i, q)
	}
	r, m := rand.New(rand.NewPCG(1, *forecastSeed)), forecastMachine(t, schema)
	table := map[int32][]value.Datum{}
	for step := range 24 {
		var rows [][]value.Datum
		var weights []int64
		for _, n := range r.Perm(20)[:1+r.IntN(5)] {
			id := int32(n)
			if old := table[id]; old != nil {
				rows, weights = append(rows, old), append(weights, -1)
			}
			if table[id] = nil; r.IntN(5) > 0 {
				table[id] = drawReading(r, id)
				rows, weights = append(rows, table[id]), append(weights, 1)
			}
		}
		in := machine.Input{Rows: batch.FromRows(m.Types("r"), rows, weights)}
		if res, err := m.Step(map[string]machine.Input{"r": in}); err != nil || res.Suspensions != nil {
			t.Fatal(err, res.Suspensions, slices.Collect(maps.Values(res.Panics)))
		}
		for i, q := range queries {
			name := fmt.Sprint("v", i)
			want := oracle.EvalViewOf(m.Cat.Lookup(name), m.Plan(name), m.OracleInput())
			if !slices.Equal(encodings(m.View(name)), encodings(want.Rows)) ||
				!slices.Equal(encodings(m.View(name+"_errors")), encodings(want.Errors)) {
				t.Fatalf("step %d of %s:\nview   %v\noracle %v", step, q, m.View(name), want.Rows)
			}
			if step%8 == 7 {
				_, _ = checkedQuery(t, m, q) // it compares failures too
			}
		}
		if step == 12 {
			if err := m.Restart(); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// TestAppendCostIsConstant checks that the work for a row at the end of a partition does not grow
// with the partition.
func TestAppendCostIsConstant(t *testing.T) {
	for _, call := range []string{
		"linreg(y, x, t)", "ewma(x, 0.1)", "holt_winters(x, 0.3, 0.2, 0.6, 7)", "anomaly(x)",
	} {
		for _, frame := range []string{
			"", "ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING", "ROWS 10 PRECEDING",
			"ROWS UNBOUNDED PRECEDING EXCLUDE CURRENT ROW",
		} {
			m := forecastMachine(t, readings+"CREATE MATERIALIZED VIEW v AS SELECT id, "+call+
				" OVER (PARTITION BY k ORDER BY t "+frame+") AS v FROM r")
			m.CallWork = 10_000
			next := int32(0)
			add := func(n int) int64 {
				var rows [][]value.Datum
				for range n {
					id, x := value.NewInt4(next), value.NewFloat(value.Float8, float64(next%13))
					rows, next = append(rows, []value.Datum{id, value.NewInt4(0), id, x, x}), next+1
				}
				in := machine.Input{Rows: batch.FromRows(m.Types("r"), rows, nil)}
				res, err := m.Step(map[string]machine.Input{"r": in})
				if err != nil {
					t.Fatal(err)
				}
				return res.Views[0].Meter.Cost
			}
			add(30)
			early := add(1)
			add(600)
			if late := add(1); early == 0 || late > early+1 {
				t.Errorf("%s %s: row 31 costs %d and row 632 costs %d", call, frame, early, late)
			}
		}
	}
}

// TestForecastsStopWithTheirBudget uses a budget that is enough for sum over the same rows.
func TestForecastsStopWithTheirBudget(t *testing.T) {
	const rows = " FROM (SELECT g::float8 AS x FROM generate_series(1, 300) g) v"
	wide := "linreg(x" + strings.Repeat(", x", aggregates.MaxFeatures) + ")"
	for call, stops := range map[string]bool{
		"sum(x)": false, "sum(x) OVER (ORDER BY x)": false, wide: true,
		"linreg(x, x) OVER (ORDER BY x)": true, "anomaly(x) OVER (ORDER BY x)": true,
		"holt_winters(x, 1, 1) OVER (ORDER BY x ROWS 100 PRECEDING)": true,
	} {
		m := forecastMachine(t, "")
		p, err := m.Bind("SELECT " + call + rows)
		if err != nil {
			t.Fatal(err)
		}
		calls := fn.NewMeter(10_000, 1000)
		_, err = m.Eng.Answer(p, engine.Env{Calls: calls})
		if errors.Is(err, fn.ErrWork) != stops || calls.Units > 1100 {
			t.Errorf("%s: %v after %d units", call, err, calls.Units)
		}
	}
}
