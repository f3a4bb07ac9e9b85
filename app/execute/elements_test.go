package execute_test

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"weir/stream/batch"
	"weir/stream/value"
	"weir/testnet/abcisim"
)

// members is the number of members in each large document of these tests.
const members = 5000

// documents returns a network whose table j has a row with two large documents, and a large array.
// If dense is set they have many elements, and otherwise one of the same length.
func documents(t *testing.T, dense bool) *abcisim.Script {
	doc := func(n int) string {
		return fmt.Sprintf("('[' || repeat('0,', %d) || '%d]')::jsonb", members, n)
	}
	array := fmt.Sprintf("array_fill(NULL::text, ARRAY[%d])", 8*members)
	if !dense {
		doc = func(n int) string { return fmt.Sprintf("to_jsonb(repeat('%d', %d))", n, 3*members) }
		array = fmt.Sprintf("ARRAY[repeat('x', %d)]", members)
	}
	x := abcisim.SingleNode(t, "backfill_rows=100000", "step_rows=200000", "view_work=6000000")
	x.MustExec(fmt.Sprintf(`CREATE TABLE j (id int PRIMARY KEY, n int, d jsonb, e jsonb, a text[]);
		CREATE TABLE sink (n bigint); INSERT INTO j SELECT 0, 0, %s, %s, %s`, doc(0), doc(1), array))
	return x
}

// blockWork returns all that a transaction causes to be charged in its block.
func blockWork(x *abcisim.Script, text string) uint64 {
	x.T().Helper()
	return cost(x, text) + x.LastBlock.Work + 8*x.LastBlock.FillRows
}

// Documents and arrays were charged by their length, although their elements take the time: up to
// 50 µs for a unit.
func TestElementsAreWork(t *testing.T) {
	const (
		read = members * value.JSONElements / batch.ReadElements
		row  = 2 * read // the two documents
		key  = members * value.JSONElements / batch.KeyElements
	)
	dense, plain := documents(t, true), documents(t, false)
	for _, c := range []struct {
		sql  string
		more uint64
	}{
		{"INSERT INTO sink SELECT count(*) FROM j", row},
		{"UPDATE j SET n = 1", row},
		{"INSERT INTO sink SELECT count(*) FROM j WHERE d < e", row + 2*key},
		{"UPDATE j SET n = (d ->> 'k' IS NULL)::int", row + key},
		{"INSERT INTO sink SELECT cardinality(a || a) FROM j", row + 3*key},
		{"INSERT INTO sink SELECT count(*) FROM j, jsonb_path_query(d, '$.k') q", row + key},
		{"INSERT INTO sink SELECT count(*) FROM j GROUP BY d", row + key},
		{"INSERT INTO sink SELECT n FROM j, LATERAL (VALUES (d), (e)) q (v) ORDER BY v", row + 2*key},
		{"CREATE INDEX i ON j (d)", row + key},
		{"UPDATE j SET id = -1", row + 4*key},
		{"DROP INDEX i; CREATE UNIQUE INDEX ON j (id) WHERE d < e OR d > e", row + 2*key},
		{"UPDATE j SET id = 0", row + 4*key},
		{"CREATE MATERIALIZED VIEW v AS SELECT d FROM j UNION ALL SELECT e FROM j", row + 2*key},
	} {
		if got, base := blockWork(dense, c.sql), blockWork(plain, c.sql); got < base+c.more {
			t.Errorf("%s: %d units with many elements, %d without, want %d more", c.sql, got, base, c.more)
		}
	}
}

// allocated returns the bytes that the process allocates during f.
func allocated(f func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}

// A sort parsed both documents in each comparison, without a charge. One of 600 KB among 100 small
// ones took 15 s.
func TestSortParsesEachDocumentOnce(t *testing.T) {
	x := documents(t, true)
	const sort = "INSERT INTO sink SELECT id FROM j ORDER BY d DESC LIMIT 1"
	x.MustExec("INSERT INTO j (id, d) VALUES (1, '1')")
	one := allocated(func() { x.MustExec(sort) })
	x.MustExec("INSERT INTO j (id, d) SELECT g, to_jsonb(g) FROM generate_series(2, 200) g")
	if many := allocated(func() { x.MustExec(sort) }); many > 10*one {
		t.Errorf("sorting allocates %d bytes with one small document, and %d with 200", one, many)
	}
}

func TestEachComparisonOfMaxIsWork(t *testing.T) {
	x := abcisim.SingleNode(t)
	x.MustExec(`CREATE TABLE t (id int PRIMARY KEY, a int[]); CREATE TABLE sink (n int);
		INSERT INTO t SELECT g, ARRAY[g] FROM generate_series(1, 100) g`)
	const query = "INSERT INTO sink SELECT cardinality(max(a) OVER (ORDER BY id)) FROM t"
	small := cost(x, query)
	x.MustExec("INSERT INTO t VALUES (0, array_fill(NULL::int, ARRAY[4000]))") // 500 bytes
	if large := cost(x, query); large < small+100*4000/batch.KeyElements {
		t.Errorf("%d units with a large greatest value, %d without", large, small)
	}
}

func TestFoldedConstantsAndFieldsAreWork(t *testing.T) {
	x := abcisim.SingleNode(t)
	x.MustExec("CREATE TABLE t (id int, x text); INSERT INTO t VALUES (1, repeat('x', 64000))")
	const fold = "INSERT INTO t VALUES (cardinality(array_fill(NULL::int, ARRAY[64000])))"
	if got := cost(x, fold); got < 64000/batch.KeyElements {
		t.Errorf("folding takes %d units", got)
	}
	fields := func(n int) uint64 {
		return cost(x, "INSERT INTO t SELECT 0 FROM (SELECT DISTINCT ROW(id, x) AS r FROM t) q WHERE "+
			strings.Repeat("(r).f1 + ", n)+"0 < 0")
	}
	if one, many := fields(1), fields(41); many < one+40*64 {
		t.Errorf("%d units for one field of a large row, %d for 41", one, many)
	}
}

// The declared work of LIKE is rounded down to 0 for such texts, which took four times their price.
func TestSearchingShortTextsIsWork(t *testing.T) {
	const rows = 640
	search := func(width int, statement string) uint64 {
		x := abcisim.SingleNode(t)
		x.MustExec(fmt.Sprintf("CREATE TABLE t (x text, y text); INSERT INTO t SELECT repeat('x', %d), "+
			"repeat('x', %d) FROM generate_series(1, %d)", width, 240-width, rows))
		return cost(x, statement)
	}
	const where = " WHERE x LIKE '%x_a' OR x LIKE '%x_b' OR x LIKE '%x_c' OR x LIKE '%x_d'"
	for _, statement := range []string{"INSERT INTO t SELECT * FROM t", "UPDATE t SET x = y"} {
		if short, long := search(0, statement+where), search(240, statement+where); long < short+4*rows {
			t.Errorf("%s: %d units for empty texts, %d for 240 bytes", statement, short, long)
		}
	}
}
