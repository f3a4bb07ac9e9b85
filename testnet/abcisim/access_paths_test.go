package abcisim

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"weir/client/verify"
	"weir/node/evidence"
	"weir/stream/access"
	"weir/stream/engine"
	"weir/stream/oracle"
	"weir/stream/plan"
)

func networkOf(t *testing.T, version int) *Script {
	return newScript(t, &datadriven.TestData{Cmd: "network", CmdArgs: []datadriven.CmdArg{
		{Key: "version", Vals: []string{fmt.Sprint(version)}},
	}})
}

// mustExec executes statements, each in a block, and fails the test if one is rejected.
func (x *Script) mustExec(statements ...string) {
	x.t.Helper()
	for _, text := range statements {
		if out := x.Exec(text, false); strings.Contains(out, "ERROR") {
			x.t.Fatalf("%.300s: %s", text, out)
		}
	}
}

// overAllRows evaluates a query with the oracle, which knows no access paths.
func (x *Script) overAllRows(p plan.Node) string {
	snap, in := x.Snapshot(), oracle.Input{Rows: map[uint32][]oracle.Row{}}
	for _, id := range plan.Inputs(p) {
		var err error
		if in.Rows[id], err = contents(snap, snap.Catalog.ByID(id)); err != nil {
			x.t.Fatal(err)
		}
	}
	rows, _ := oracle.Query(p, in)
	return fmt.Sprint(rows)
}

// pathQueries generates queries over t (k1, k2, a, b, c) and few (id, n, s) that paths may serve.
type pathQueries struct{ *rand.Rand }

func (g pathQueries) column() string { return pick(g.Rand, "k1", "k1", "k2", "a", "b", "c") }

func (g pathQueries) value(column string) string {
	switch {
	case g.IntN(20) == 0:
		return "NULL"
	case column == "k2" || column == "b":
		return pick(g.Rand, "''", "'x'", "'x1'", "'x%'", "'y2'", "'y'", "repeat('z', 1100) || 1")
	case column == "c":
		return pick(g.Rand, "0", "1.0", "1.5", "2.00")
	}
	return fmt.Sprint(g.IntN(32)-1) + pick(g.Rand, "", "", "::bigint", "::smallint")
}

func (g pathQueries) condition(depth int) string {
	c := g.column()
	switch n := g.IntN(12); {
	case n < 3 && depth > 0:
		return "(" + g.condition(depth-1) + pick(g.Rand, " OR ", " OR ", " AND ") +
			g.condition(depth-1) + ")"
	case n < 5:
		return fmt.Sprintf("%s IN (%s, %s, %s)", c, g.value(c), g.value(c), g.value(c))
	case n == 5:
		return pick(g.Rand, "k1", "a") + " = ANY (" + pick(g.Rand, "'{}'", "'{3,4,NULL,29}'",
			"'{7,5000000000}'::bigint[]") + ")"
	case n == 6:
		return pick(g.Rand, "k2", "b") + " LIKE " +
			pick(g.Rand, "'x%'", `'x\%%'`, "'y_'", "'%1'", "'x'", "repeat('z', 1022) || '%'")
	case n == 7:
		return pick(g.Rand, c+" IS NULL", "starts_with(b, 'y')", "(k1, k2) > (27, 'x1')",
			"k1 < 5000000000")
	}
	return c + pick(g.Rand, " = ", " = ", " < ", " <= ", " > ", " >= ") + g.value(c)
}

func (g pathQueries) where() string {
	return pick(g.Rand, "true", g.condition(2), g.condition(2), g.condition(1)+" AND "+g.condition(1))
}

func (g pathQueries) query() string {
	order := func() string {
		return g.column() + pick(g.Rand, "", " DESC", " DESC", " NULLS FIRST", " DESC NULLS LAST")
	}
	from, columns := " FROM t WHERE "+g.where(), pick(g.Rand, "*", "k1, a", "a, b", "b")
	limit := fmt.Sprintf(" LIMIT %d OFFSET %d", 1+g.IntN(6), g.IntN(2))
	switch g.IntN(9) {
	case 0:
		return "SELECT " + columns + from + limit
	case 1, 2:
		return "SELECT " + columns + from + " ORDER BY " + order() + pick(g.Rand, "", ", "+order()) +
			pick(g.Rand, limit, limit, " FETCH FIRST 2 ROWS WITH TIES")
	case 3:
		return fmt.Sprintf("SELECT max(%s), %s(%s)%s", g.column(), pick(g.Rand, "min", "max"),
			g.column(), from)
	case 4:
		return "SELECT k1, k2, a FROM (SELECT *" + from + pick(g.Rand, "", " ORDER BY "+order()) +
			limit + ") s WHERE k1 <= (SELECT max(k1) FROM t WHERE " + g.where() + ")"
	case 5, 6:
		small := pick(g.Rand, "few", "(SELECT * FROM few WHERE id = 2)",
			"(VALUES (1, 3, 'x1'), (2, 29, 'y2'), (3, NULL, 'x'))", "(VALUES (1, 3::bigint, 'x0'))")
		return "SELECT k1, k2, id FROM " + small + " f (id, n, s) " +
			pick(g.Rand, "JOIN", "JOIN", "LEFT JOIN", "RIGHT JOIN") + " t ON " +
			pick(g.Rand, "k1 = n", "a = n", "k1 = n AND k2 = s", "b = s") + " WHERE " + g.where()
	}
	return "SELECT " + columns + from
}

func pathTables(t *testing.T, g pathQueries, version int) *Script {
	x := networkOf(t, version)
	x.mustExec(
		"CREATE TABLE t (k1 int, k2 text, a bigint, b text, c numeric, PRIMARY KEY (k1, k2))",
		"CREATE TABLE few (id int PRIMARY KEY, n int, s text)",
		"CREATE TABLE result (step int, line text, PRIMARY KEY (step))",
		"INSERT INTO few VALUES (1, 4, 'x1'), (2, 17, 'y2'), (3, NULL, NULL)")
	for range g.IntN(4) {
		x.mustExec(fmt.Sprintf("CREATE INDEX ON t (%s%s, %s)", pick(g.Rand, "a", "b", "c", "k2"),
			pick(g.Rand, "", " DESC", " NULLS FIRST"), pick(g.Rand, "a", "b DESC", "k1")))
	}
	x.mustExec(`INSERT INTO t SELECT i / 6, (ARRAY['x', 'y'])[i % 2 + 1] || i % 3, nullif(i % 31, 0),
		(ARRAY['', 'x', 'x%', 'y2', repeat('z', 1100) || i % 4, NULL])[i % 7 % 6 + 1],
		(ARRAY[0, 1, 1.0, 1.5, NULL])[i % 5 + 1] FROM generate_series(0, 179) i`)
	return x
}

// TestAccessPathsKeepResults compares queries with the oracle over all rows. Script.Query also
// verifies a proof of each.
func TestAccessPathsKeepResults(t *testing.T) {
	several, backward := 0, 0
	for seed := range uint64(4) {
		g := pathQueries{rand.New(rand.NewPCG(seed, 36))}
		x := pathTables(t, g, 3)
		for range 100 {
			text, snap := g.query(), x.Snapshot()
			p := queryAs(t, snap, text, x.reading()).Plan
			got, err := snap.Query(p)
			if err != nil {
				t.Fatalf("%s: %v", text, err)
			}
			if want := x.overAllRows(p); fmt.Sprint(got.Rows) != want {
				t.Fatalf("seed %d: %s\n%s%s%.500s\nwant %.500s", seed, text, plan.Print(p),
					x.paths(text), fmt.Sprint(got.Rows), want)
			}
			x.Query(text)
			paths := engine.Paths(p, snap)
			if len(paths) > 2 {
				several++
			}
			if len(paths) > 0 && paths[0].Backward {
				backward++
			}
		}
	}
	if several < 20 || backward < 10 {
		t.Errorf("only %d queries had several ranges, and %d a backward one", several, backward)
	}
}

// TestAccessPathsInTransactions runs a change and then a query in one transaction, so that
// validators read the query's paths through the uncommitted writes.
func TestAccessPathsInTransactions(t *testing.T) {
	for seed := range uint64(2) {
		g := pathQueries{rand.New(rand.NewPCG(seed, 37))}
		x := pathTables(t, g, 3)
		all := func(text string) string {
			return x.overAllRows(queryAs(t, x.Snapshot(), text, x.reading()).Plan)
		}
		for step := range 25 {
			where := g.condition(2) + " AND " + g.condition(0)
			change, after := "DELETE FROM t WHERE "+where, "SELECT * FROM t WHERE ("+where+") IS NOT TRUE"
			if g.IntN(4) > 0 {
				change = "UPDATE t SET a = 31 - a WHERE " + where
				after = "SELECT k1, k2, CASE WHEN " + where + " THEN 31 - a ELSE a END, b, c FROM t"
			}
			want := all(after)
			query := "SELECT md5(string_agg(q::text, ',' ORDER BY q::text)) FROM (" + g.query() + ") q"
			text := fmt.Sprintf("%s; INSERT INTO result VALUES (%d, (%s))", change, step, query)
			if out := x.Exec(text, true); strings.Contains(out, "ERROR") {
				t.Fatalf("%s: %s", text, out)
			}
			if all("SELECT * FROM t") != want {
				t.Fatalf("seed %d: %s changed other rows", seed, change)
			}
			if all(fmt.Sprint("SELECT line FROM result WHERE step = ", step)) != all(query) {
				t.Fatalf("seed %d: %s saw other rows", seed, text)
			}
		}
	}
}

// largeTable returns a network with a table that is too large for a statement to scan.
func largeTable(t *testing.T, version int) *Script {
	x := networkOf(t, version)
	x.SkipChecks = true
	x.mustExec("CREATE TABLE t (id int PRIMARY KEY, v int)", "CREATE TABLE few (id int PRIMARY KEY)",
		"INSERT INTO few VALUES (70), (80)")
	for part := range 3 {
		x.mustExec(fmt.Sprintf("INSERT INTO t SELECT %d + i, 0 FROM generate_series(1, 34000) i",
			34000*part))
	}
	return x
}

func TestChangesAndProofsOfALargeTableReadOnlyTheirKeys(t *testing.T) {
	x := largeTable(t, 3)
	x.mustExec(
		"UPDATE t SET v = 1 WHERE id BETWEEN 5 AND 6",
		"DELETE FROM t WHERE id < 3 OR id > 101999",
		"UPDATE t SET v = 1 WHERE id BETWEEN 5::smallint AND 2 * 3",
		"UPDATE t SET v = 10 WHERE id IN (7, 90000) AND v = 0",
		"UPDATE t SET v = 100 WHERE id = ANY ('{8,9}'::bigint[])",
		"UPDATE t SET v = n FROM (VALUES (10, 1000), (50000, 1000)) c (id, n) WHERE t.id = c.id",
		"UPDATE t SET v = 10000 FROM few WHERE t.id = few.id",
		"DELETE FROM t WHERE id IN (SELECT id + 1 FROM few)",
		"INSERT INTO t SELECT max(id) + 5, 100000 FROM t")
	// The first rows by key do not pass this filter, so the node scans instead.
	if got := x.Query("SELECT id FROM t WHERE v = 100000 LIMIT 1"); !strings.Contains(got, "102004") {
		t.Errorf("a rare row: %s", got)
	}
	if got := x.Query("SELECT count(*), sum(v), max(id) FROM t"); !strings.Contains(
		strings.Join(strings.FieldsFunc(got, func(r rune) bool { return r < '0' || r > '9' }), " "),
		"101996 122222 102004") {
		t.Errorf("after the changes: %s", got)
	}
	for text, extended := range map[string]bool{
		"SELECT * FROM t WHERE id IN (5, 90000)":                   true,
		"SELECT * FROM t ORDER BY id DESC LIMIT 3":                 true,
		"SELECT min(id), max(id) FROM t":                           true,
		"SELECT count(*) FROM (SELECT * FROM t LIMIT 1) s":         true,
		"SELECT t.id FROM (VALUES (7)) v (id) JOIN t USING (id)":   true,
		"SELECT * FROM t WHERE id BETWEEN 5 AND 6 AND v IN (1, 2)": false,
	} {
		snap := x.Snapshot()
		e, err := evidence.Of(snap, queryAs(t, snap, text, x.reading()), text)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		s := newSigner()
		e.ChainID, e.Chain.Final = "sim", s.sign(snap)
		verifies := func() bool {
			file, err := verify.Build(e)
			if err == nil {
				_, err = verify.Verify(file, s.root(), verify.Options{})
			}
			return err == nil && len(file) < 8<<10
		}
		if e.Paths != extended || !verifies() {
			t.Errorf("%s: no small proof with Paths = %t", text, extended)
		}
		if e.Paths = !e.Paths; verifies() {
			t.Errorf("%s: the proof verifies under the other rules too", text)
		}
	}
}

func TestVersion2ScansTheTableForAChange(t *testing.T) {
	x := largeTable(t, 2)
	if out := x.Exec("DELETE FROM t WHERE id IN (5, 6)", false); !strings.Contains(out, "54000") {
		t.Errorf("got %s, want 54000", out)
	}
}

// TestLookupLimit: the small side of a join in a statement has at most engine.MaxLookupKeys rows.
func TestLookupLimit(t *testing.T) {
	x := largeTable(t, 3)
	const update = "UPDATE t SET v = 1 FROM few WHERE t.id = few.id"
	x.mustExec(fmt.Sprintf("INSERT INTO few SELECT 100 + 2 * i FROM generate_series(3, %d) i",
		engine.MaxLookupKeys), update, "INSERT INTO few VALUES (1)")
	if out := x.Exec(update, false); !strings.Contains(out, "54000") {
		t.Errorf("got %s, want 54000", out)
	}
}

func TestListsBeyondMaxAlternativesDoNotNarrowAScan(t *testing.T) {
	x := networkOf(t, 3)
	x.mustExec("CREATE TABLE t (a int, b int, PRIMARY KEY (a, b))")
	list := func(n int) string {
		return strings.ReplaceAll(strings.Trim(fmt.Sprint(rand.New(rand.NewPCG(1, 1)).Perm(n)), "[]"),
			" ", ",")
	}
	const first = 128
	for second, want := range map[int]int{
		access.MaxAlternatives / first: access.MaxAlternatives, access.MaxAlternatives/first + 1: first,
	} {
		text := fmt.Sprintf("SELECT * FROM t WHERE a IN (%s) AND b IN (%s)", list(first), list(second))
		p := queryAs(t, x.Snapshot(), text, x.reading()).Plan
		if got := len(engine.Paths(p, x.Snapshot())); got != want {
			t.Errorf("%d by %d values: %d ranges, want %d", first, second, got, want)
		}
		x.Query(text) // the proof has too many ranges, and falls back on the whole table
	}

	// Each index makes the ranges of a change dearer, until they exceed the work of a block.
	change := fmt.Sprintf("DELETE FROM t WHERE a IN (%s) AND b IN (%s)", list(first), list(256))
	x.mustExec(change)
	for range 16 {
		x.mustExec("CREATE INDEX ON t (b)")
	}
	if out := x.Exec(change, false); !strings.Contains(out, "54000") {
		t.Errorf("with 16 indexes: %s, want 54000", out)
	}
}
