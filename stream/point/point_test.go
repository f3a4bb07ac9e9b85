package point_test

import (
	"fmt"
	"reflect"
	"testing"

	"weir/stream/batch"
	"weir/stream/engine"
	"weir/stream/point"
	"weir/stream/streamtest/machine"
	"weir/stream/value"
)

func filled(t *testing.T) *machine.Machine {
	m := machine.New(engine.Limits{})
	const columns = " (id bigint, s text, d numeric, f float8, n int"
	if err := m.Exec("CREATE TABLE t" + columns + ", PRIMARY KEY (id));" +
		"CREATE TABLE two" + columns + ", PRIMARY KEY (s, d)); CREATE STREAM e" + columns + `);
		CREATE MATERIALIZED VIEW sums AS SELECT n, count(*) FROM t GROUP BY n;
		CREATE MATERIALIZED VIEW floats AS SELECT f, count(*) FROM t GROUP BY f;
		CREATE MATERIALIZED VIEW bag AS SELECT n FROM t`); err != nil {
		t.Fatal(err)
	}
	in := map[string]machine.Input{}
	for _, name := range []string{"t", "two"} {
		var rows [][]value.Datum
		for i := range int64(12) {
			row := make([]value.Datum, len(m.Types(name)))
			copy(row, []value.Datum{
				value.NewInt8(i), value.NewText("aaa"[:i%4]), value.NewDecimal(value.DecimalFromInt64(i / 4)),
				value.NewFloat(value.Float8, float64(i%3)), value.NewInt4(int32(i % 5)),
			})
			if i == 7 {
				row[4] = value.NullDatum
			}
			rows = append(rows, row)
		}
		in[name] = machine.Input{Rows: batch.FromRows(m.Types(name), rows, nil)}
	}
	if _, err := m.Step(in); err != nil {
		t.Fatal(err)
	}
	return m
}

// TestPointEqualsCircuit runs each query both with values that occur in the data and with values
// that do not.
func TestPointEqualsCircuit(t *testing.T) {
	m := filled(t)
	for text, direct := range map[string]bool{
		"* FROM t WHERE id = %d":                    true,
		"n, s AS a, s FROM t WHERE id = %d":         true,
		"FROM t WHERE id = %d":                      true,
		"s FROM t WHERE id = %d ORDER BY f LIMIT 1": true,
		"* FROM t WHERE n = 2 AND id = %d":          true,
		"* FROM t WHERE id = %d AND id = 3":         true,
		"* FROM two WHERE d = %d.00 AND s = 'a'":    true,
		"* FROM two WHERE s = '' AND d = %d":        true,
		"* FROM sums WHERE n = %d":                  true,
		"* FROM floats WHERE f = -(%d::float8)":     true,
		"* FROM two WHERE s = 'a' AND n = %d":       false,
		"* FROM t WHERE id = %d LIMIT 0":            false,
		"* FROM t WHERE id = %d OFFSET 1":           false,
		"* FROM t WHERE id = %d AND n = NULL":       false,
		"* FROM t WHERE id = %d AND n > 1":          false,
		"* FROM t WHERE id = %d OR id = 1":          false,
		"* FROM t WHERE id = %d.0":                  false,
		"* FROM t WHERE id >= %d":                   false,
		"1 / n FROM t WHERE id = %d":                false,
		"count(*) FROM t WHERE id = %d":             false,
		"* FROM e WHERE s = '%d'":                   false,
		"* FROM bag WHERE n = %d":                   false,
	} {
		for i := -1; i < 13; i++ {
			text := "SELECT " + fmt.Sprintf(text, i)
			p, err := m.Bind(text)
			if err != nil {
				t.Fatal(text, err)
			}
			q, ok := point.Of(p, nil)
			if ok != direct {
				t.Fatalf("%s is of one row by its key: %v", text, ok)
			}
			if !ok {
				continue
			}
			want, err := m.Query(p)
			got := m.Eng.LookupStored(q, m.Stored(q.Scan.Name)).Rows()
			if err != nil || fmt.Sprint(got) != fmt.Sprint(want) || !reflect.DeepEqual(got.Rows, want.Rows) {
				t.Errorf("%s:\n got %v\nwant %v, %v", text, got, want, err)
			}
		}
	}
}

// TestChoosingALookupAllocatesNothing checks that the choice of the executor adds no allocation to
// those of recognising the plan.
func TestChoosingALookupAllocatesNothing(t *testing.T) {
	m := machine.New(engine.Limits{})
	if err := m.Exec("CREATE TABLE kv (k bigint PRIMARY KEY, v text)"); err != nil {
		t.Fatal(err)
	}
	p, err := m.Bind("SELECT v FROM kv WHERE k = 1")
	if err != nil {
		t.Fatal(err)
	}
	var ok bool
	want := testing.AllocsPerRun(100, func() { _, ok = point.Of(p, nil) })
	if got := testing.AllocsPerRun(100, func() { _, ok = m.Eng.Lookup(p, nil) }); !ok || got > want {
		t.Errorf("lookup: %v, with %v allocations, want %v", ok, got, want)
	}
}
