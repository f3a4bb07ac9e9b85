package machine_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"pgregory.net/rapid"

	_ "weir/internal/fixedseed"
	"weir/protocol"
	"weir/stream/batch"
	"weir/stream/engine"
	"weir/stream/oracle"
	"weir/stream/streamtest/machine"
	"weir/stream/value"
)

// changed returns the rows with the given texts as a change of a relation. "" is NULL.
func changed(m *machine.Machine, name string, weight int64, rows ...[]string) machine.Input {
	types := m.Types(name)
	b := batch.NewBuilder(types, len(rows))
	for _, texts := range rows {
		row := make([]value.Datum, len(types))
		for i, text := range texts {
			var err *value.Error
			if row[i], err = (value.Settings{}).Parse(text, types[i]); err != nil && text != "" {
				panic(err)
			}
		}
		b.Add(row, weight)
	}
	return machine.Input{Rows: b.Batch()}
}

// TestRangeJoinWorkFollowsMatches changes one row of each side of a join. The metered work is the
// same whether the other side has 50 rows or 1,000. With more, the view would pay for extents.
func TestRangeJoinWorkFollowsMatches(t *testing.T) {
	for _, from := range []string{
		"a JOIN b ON a.x <@ b.r",
		"a JOIN b ON a.k = b.k AND b.r @> a.x",
		"a, b WHERE a.r && b.r",
		"a FULL JOIN b ON a.r <@ b.r",
		"a LEFT JOIN b ON a.x >= lower(b.r) AND a.x < upper(b.r)",
		"a JOIN b ON a.x <@ int4range(b.x, b.x + 10)",
		"a JOIN b ON a.id + b.id > 0 AND a.x <@ b.r",
		"a WHERE NOT EXISTS (SELECT FROM b WHERE b.r @> a.x)",
	} {
		small, large := rangeJoinWork(t, from, 50), rangeJoinWork(t, from, 1000)
		if t.Logf("%s: %v", from, large); small != large || large[0] == 0 {
			t.Errorf("%s: work %v beside 50 rows, and %v beside 1,000", from, small, large)
		}
	}
}

// rangeJoinWork returns the work for a row of a and a row of b in the middle of n others, and for
// an open range of b behind them.
func rangeJoinWork(t *testing.T, from string, n int) (work [3]int64) {
	m := machine.New(engine.Limits{StepRows: 1 << 30})
	m.CallWork = 10_000
	m.Configure = func(s *engine.Segment) { s.Budget = ampleBudget{} }
	if err := m.Exec(`CREATE TABLE a (id int PRIMARY KEY, k int, x int, r int4range);
		CREATE TABLE b (id int PRIMARY KEY, k int, x int, r int4range);
		CREATE MATERIALIZED VIEW v AS SELECT count(*) FROM ` + from); err != nil {
		t.Fatal(err)
	}
	row := func(id, x int, upper any) []string {
		return []string{fmt.Sprint(id), "1", fmt.Sprint(x), fmt.Sprintf("[%d,%v)", x, upper)}
	}
	var rows [][]string
	for i := range n {
		rows = append(rows, row(10_000+i, 100_000+10*i, 100_010+10*i))
	}
	step := func(in map[string]machine.Input) int64 {
		res, err := m.Step(in)
		if err != nil || len(res.Views) != 1 || len(res.Suspensions) > 0 {
			t.Fatal(from, res, err)
		}
		return res.Views[0].Meter.Cost
	}
	step(map[string]machine.Input{"a": changed(m, "a", 1, rows...), "b": changed(m, "b", 1, rows...)})
	middle, end := 100_000+5*n, 100_000+10*n
	return [...]int64{
		step(map[string]machine.Input{"a": changed(m, "a", 1, row(1, middle, middle+5))}),
		step(map[string]machine.Input{"b": changed(m, "b", 1, row(1, middle, middle+30))}),
		step(map[string]machine.Input{"b": changed(m, "b", 1, row(2, end, ""))}),
	}
}

// rangeFamilies has, for some range types, their multirange and element, and ascending bounds.
var rangeFamilies = [][]string{
	{"int4range", "int4multirange", "int", "-2147483648", "-9", "0", "1", "2", "3", "8", "700"},
	{
		"int8range", "int8multirange", "bigint", "-9223372036854775808", "-9223372036854775807", "-1",
		"0", "4", "9223372036854775806",
	},
	{
		"numrange", "nummultirange", "numeric", "-1e30", "-2.5", "0", "0.00", "1", "1.0",
		"1.00000000000000000001", "1e30",
	},
	{"daterange", "datemultirange", "date", "-infinity", "1969-12-31", "1970-01-01", "infinity"},
	{
		"tstzrange", "tstzmultirange", "timestamptz", "-infinity", "2024-01-01",
		"2024-01-01 00:00:00.000001", "2024-02-01", "infinity",
	},
}

// drawRangeRow draws a row (id, k, x, y, r, m) of a family.
func drawRangeRow(t *rapid.T, id int, bounds []string) []string {
	element := rapid.SampledFrom(append([]string{""}, bounds...))
	literal := rapid.Custom(func(t *rapid.T) string {
		i := rapid.IntRange(-1, len(bounds)-1).Draw(t, "lower")
		j := rapid.IntRange(max(i, 0), len(bounds)).Draw(t, "upper")
		all := append(append([]string{""}, bounds...), "")
		flags := rapid.SampledFrom([]string{"[)", "(]", "[]", "()"}).Draw(t, "flags")
		return flags[:1] + all[i+1] + "," + all[j+1] + flags[1:]
	})
	return []string{
		fmt.Sprint(id), rapid.SampledFrom([]string{"0", "1", "1", ""}).Draw(t, "k"),
		element.Draw(t, "x"), element.Draw(t, "y"),
		rapid.OneOf(literal, literal, rapid.SampledFrom([]string{"", "empty"})).Draw(t, "r"),
		"{" + literal.Draw(t, "m") + "," + literal.Draw(t, "m") + "}",
	}
}

// drawRangeJoin draws a query whose condition may also fail, before, in or after its range test.
func drawRangeJoin(t *rapid.T, rangeType string) string {
	on := fmt.Sprintf(rapid.SampledFrom([]string{
		"%s", "%s", "a.k = b.k AND %s", "%s AND 1 / (a.k - b.k) > 0", "1 / (a.k - b.k) > 0 AND %s",
	}).Draw(t, "condition"), rapid.SampledFrom([]string{
		"a.x <@ b.r", "a.r @> b.x", "a.r && b.r", "a.r <@ b.r", "a.r @> b.r", "b.m @> a.r", "a.m && b.m",
		"b.x <@ a.m", "a.x >= lower(b.r) AND a.x < upper(b.r)", "upper(a.m) > b.x AND lower(a.m) < b.x",
		"a.x <@ " + rangeType + "(b.x, b.y)", rangeType + "(a.x, a.y, '[]') && b.r",
	}).Draw(t, "test"))
	return fmt.Sprintf(rapid.SampledFrom([]string{
		"SELECT a.id, b.id AS other FROM a JOIN b ON %s",
		"SELECT a.id, b.id AS other FROM a LEFT JOIN b ON %s",
		"SELECT a.id, b.id AS other FROM a FULL JOIN b ON %s",
		"SELECT id FROM a WHERE EXISTS (SELECT FROM b WHERE %s)",
		"SELECT id FROM a WHERE NOT EXISTS (SELECT FROM b WHERE %s)",
	}).Draw(t, "kind"), on)
}

// TestRangeJoinsEqualOracle compares the rows and the number of errors of a view, and the results
// of all executors of its query, with the oracle, which tests every pair.
func TestRangeJoinsEqualOracle(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		for range 5 {
			checkRangeJoin(t, rapid.SampledFrom(rangeFamilies).Draw(t, "family"))
		}
	})
}

func checkRangeJoin(t *rapid.T, family []string) {
	m, query := machine.New(engine.Limits{}), drawRangeJoin(t, family[0])
	m.Leaving = rapid.Bool().Draw(t, "leaving")
	columns := fmt.Sprintf("(id int PRIMARY KEY, k int, x %[3]s, y %[3]s, r %[1]s, m %[2]s);",
		family[0], family[1], family[2])
	if err := m.Exec("CREATE TABLE a " + columns + "CREATE TABLE b " + columns +
		"CREATE MATERIALIZED VIEW v AS " + query); err != nil {
		t.Fatal(err)
	}
	adHoc, err := m.Bind(query)
	if err != nil {
		t.Fatal(err)
	}
	stored, id, errors := map[string][][]string{}, 0, int64(0)
	for range 6 {
		in := map[string]machine.Input{}
		for _, name := range []string{"a", "b"} {
			n := rapid.IntRange(-min(2, len(stored[name])), 5).Draw(t, "rows")
			if n < 0 {
				in[name], stored[name] = changed(m, name, -1, stored[name][:-n]...), stored[name][-n:]
			}
			for range n {
				id++
				stored[name] = append(stored[name], drawRangeRow(t, id, family[3:]))
			}
			if n > 0 {
				in[name] = changed(m, name, 1, stored[name][len(stored[name])-n:]...)
			}
		}
		res, err := m.Step(in)
		if err != nil || len(res.Suspensions) > 0 {
			t.Fatal(res, err)
		}
		for _, v := range res.Views {
			errors += v.ErrorCount
		}
		want, failed := m.Oracle(m.Plan("v"))
		if got := m.View("v"); !reflect.DeepEqual(got, counted(want)) || errors != failed {
			t.Fatalf("%s: %v with %d errors, not %v with %d", query, got, errors, want, failed)
		}
		want, failed = m.Oracle(adHoc)
		got, err := m.Query(adHoc)
		if failed == 0 && (err != nil || !reflect.DeepEqual(counted(got.Rows), counted(want))) {
			t.Fatalf("%s: the query gives %v, %v, not %v", query, got, err, want)
		}
	}
}

func counted(rows [][]value.Datum) []oracle.Row {
	var out []oracle.Row
	for _, r := range rows {
		out = append(out, oracle.Row{Vals: r, Weight: 1})
	}
	return oracle.Consolidate(out)
}

// TestRangesNeedVersion4 checks that version 3 knows none of the names.
func TestRangesNeedVersion4(t *testing.T) {
	for _, query := range []string{
		"SELECT NULL::int4range", "SELECT NULL::tsmultirange[]", "SELECT int4range(1, 2)",
		"SELECT int4range('[1,2)')", "SELECT datemultirange()", "SELECT range_agg(NULL)",
		"SELECT isempty(NULL)", "SELECT NULL -|- NULL",
	} {
		err := func() error {
			m := machine.New(engine.Limits{})
			m.Rules = protocol.For(3)
			return m.Exec("CREATE MATERIALIZED VIEW v AS " + query)
		}()
		if err == nil || !strings.Contains(err.Error(), "does not exist") {
			t.Errorf("%s: %v", query, err)
		}
	}
}
