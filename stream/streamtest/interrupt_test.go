package streamtest

import (
	"errors"
	"fmt"
	"testing"

	"weir/stream/batch"
	"weir/stream/row"
	"weir/stream/sql"
	"weir/stream/state"
	"weir/stream/value"
)

// interrupted lists queries that each spend their time in a different loop.
var interrupted = []string{
	"SELECT * FROM t",
	"SELECT id FROM t ORDER BY k % 1000, id DESC",
	"SELECT k % 1000 AS g, count(*), sum(id), min(id) FROM t GROUP BY 1",
	"SELECT count(DISTINCT k), percentile_cont(0.5) WITHIN GROUP (ORDER BY v) FROM t",
	"SELECT string_agg(txt, ',' ORDER BY id DESC) FROM t",
	"SELECT count(*) FROM t JOIN t AS u ON t.id = u.k",
	"SELECT count(*) FROM t LEFT JOIN t AS u ON t.id = u.k * 2",
	"SELECT count(*) FROM t AS a, t AS b WHERE a.id < 300 AND b.id < 300 AND a.k * b.k % 7 = 3",
	"SELECT id, row_number() OVER (PARTITION BY k % 10 ORDER BY id) FROM t",
	"SELECT id, lag(k) OVER w, avg(v) OVER w FROM t WINDOW w AS (ORDER BY id ROWS 10 PRECEDING)",
	"SELECT md5(txt), sin(v) FROM t",
	"SELECT id FROM t WHERE regexp_like(txt, '(a|b)*c')",
	"SELECT id FROM t EXCEPT SELECT k FROM t",
}

// manyRows returns the entries of n rows (id, k, v, txt) in order of id.
func manyRows(n int) (all []state.Change) {
	for i := range n {
		r := []value.Datum{
			value.NewInt8(int64(i)), value.NewInt8(int64(i * 7919 % 100_003)),
			value.NewFloat(value.Float8, float64(i)*1.7), value.NewText(fmt.Sprint("row ", i)),
		}
		types := []value.Type{
			value.Of(value.Int8), value.Of(value.Int8), value.Of(value.Float8), value.Of(value.Text),
		}
		b := batch.FromRows(types, [][]value.Datum{r}, nil)
		all = append(all, state.Change{
			Key: row.AppendKeyDatums(nil, r[:1]), Value: row.AppendEntry(nil, 1, b.Cols, 0),
		})
	}
	return all
}

// TestQueryEndsWhenAsked checks that a query polls for cancellation at least once per 8,192 rows
// read, whichever loop it is in, and fails with the error that the poll returns.
func TestQueryEndsWhenAsked(t *testing.T) {
	const rows = 20_000
	s := newScenario()
	_, err := s.run("CREATE TABLE t (id bigint PRIMARY KEY, k bigint, v float8, txt text)", "p")
	if err != nil {
		t.Fatal(err)
	}
	s.mem.Apply(s.cat.Lookup("t").ID, manyRows(rows))
	canceled := errors.New("canceled")
	for _, text := range interrupted {
		raws, err := sql.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		st, err := sql.Bind(raws[0], s.cat, scenarioOptions)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		asked, stopAt, most := 0, 0, int64(0)
		env := s.env()
		env.Watch = func(held int64) error {
			most = max(most, held)
			if asked++; asked == stopAt {
				return canceled
			}
			return nil
		}
		run := func() error {
			asked = 0
			_, err := s.eng.Answer(st.(*sql.Select).Plan, env)
			return err
		}
		if err := run(); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if asked < rows/8192 || most < rows {
			t.Errorf("%s: asked %d times, and told of %d bytes", text, asked, most)
		}
		for _, stopAt = range []int{1, asked / 2, asked} {
			if err := run(); !errors.Is(err, canceled) || asked != stopAt {
				t.Errorf("%s: told to end at %d, it asked %d times and ended with %v", text, stopAt, asked, err)
			}
		}
	}
}
