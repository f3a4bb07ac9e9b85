package abcisim

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/sysunits"
	"weir/app/units"
	"weir/protocol"
	"weir/stream/batch"
	"weir/stream/catalog"
	tracing "weir/stream/failure"

	"weir/stream/state"
)

const refusedForFailedRows = "ERROR 22000"

// Each view has the column c, and one failed row, of the customer a. A group that can be read must
// have the rows that it would have with any valid amount in its place.
func TestFailedRowBlocksOnlyTheGroupsThatItCanAffect(t *testing.T) {
	x := SingleNode(t)
	x.MustExec(`CREATE TABLE t (id int PRIMARY KEY, c text, amount text, at timestamp);
		CREATE TABLE u (c text PRIMARY KEY, partner text);
		INSERT INTO u VALUES ('a', 'b'), ('b', 'c'), ('c', 'a');
		INSERT INTO t VALUES (1, 'a', '1', '2025-01-01'), (2, 'a', repeat('x', 600), '2025-01-02'),
			(3, 'b', '3', '2025-01-03'), (4, 'c', '4', '2025-01-04')`)
	const sums = "(SELECT c, sum($) AS n FROM t GROUP BY c)"
	for i, c := range [][2]string{
		{"bc", "SELECT c, sum($) AS n FROM t GROUP BY c"},
		{"bc", "SELECT id, c FROM t WHERE $ > 2"},
		{"bc", "SELECT lower(upper(c)) AS c, sum($) AS n FROM t GROUP BY 1 HAVING sum($) > 2"},
		{"bc", "SELECT c, sum($) OVER (PARTITION BY c ORDER BY id) AS n FROM t"},
		{"", "SELECT c, sum($) OVER (ORDER BY id) AS n FROM t"},
		{"", "SELECT c, $ AS n FROM t ORDER BY 2 DESC LIMIT 1"},
		{"bc", "SELECT DISTINCT ON (c) c, $ AS n FROM t ORDER BY c, 2 DESC"},
		{"", "SELECT max(c) AS c, sum($) AS n FROM t"},
		{"bc", "SELECT u.c, n FROM u LEFT JOIN " + sums + " s USING (c)"},
		{"", "SELECT u.c, n FROM u LEFT JOIN " + sums + " s ON s.c = partner"},
		{"", "SELECT u.c, n FROM " + sums + " s JOIN u ON s.c = partner"},
		{"", "SELECT s.c, n FROM u FULL JOIN " + sums + " s ON s.c = u.c"},
		{"", "SELECT c FROM u WHERE NOT EXISTS (SELECT FROM t WHERE t.c = partner AND $ > 2)"},
		{"bc", "SELECT c FROM u WHERE NOT EXISTS (SELECT FROM t WHERE t.c = u.c AND $ > 2)"},
		{"", "SELECT c, (SELECT sum($) FROM t) AS n FROM u"},
		{"bc", "SELECT u.c, id FROM u JOIN t ON t.c = u.c AND $ > length(partner)"},
		{"bc", "SELECT u.c, id FROM u LEFT JOIN t ON t.c = u.c AND $ > length(partner)"},
		{"bc", "SELECT c FROM u EXCEPT SELECT c FROM t WHERE $ > 3"},
		{"c", "WITH s AS " + sums + " TABLE s UNION ALL SELECT 'b', n + 1 FROM s"},
		{"", "SELECT a.c, a.n - b.n AS n FROM " + sums + " a, " + sums + " b"},
		{"bc", "SELECT c, g FROM t, generate_series(1, $) g"},
		{"", "WITH RECURSIVE r (c) AS (SELECT c FROM t WHERE $ > 4 " +
			"UNION SELECT partner FROM r JOIN u USING (c)) TABLE r"},
	} {
		for _, view := range [][2]string{
			{"v", "amount::int"},
			{"low", "coalesce(TRY_CAST(amount AS int), 0)"},
			{"high", "coalesce(TRY_CAST(amount AS int), 9)"},
		} {
			x.MustExec(fmt.Sprintf("CREATE MATERIALIZED VIEW %s%d AS %s", view[0], i,
				strings.ReplaceAll(c[1], "$", view[1])))
		}
		x.MustExec(fmt.Sprintf("CREATE MATERIALIZED VIEW above%d AS TABLE v%[1]d", i))
		readable := ""
		for _, group := range []string{"a", "b", "c"} {
			read := func(view string) string {
				return x.Query(fmt.Sprintf("SELECT v::text FROM %s%d v WHERE c = '%s' ORDER BY 1", view, i,
					group))
			}
			if got := read("above"); !strings.HasPrefix(got, refusedForFailedRows) {
				if readable += group; got != read("low") || got != read("high") {
					t.Errorf("%s: group %s is %s", c[1], group, got)
				}
			}
		}
		if readable != c[0] {
			t.Errorf("%s: the groups %q are readable, want %q", c[1], readable, c[0])
		}
	}
}

// expectRefusals requires that failed rows block the queries that are mapped to true, and that the
// others succeed without a warning.
func (x *Script) expectRefusals(queries map[string]bool) {
	x.t.Helper()
	for text, want := range queries {
		got := x.Query(text)
		if want && !strings.HasPrefix(got, refusedForFailedRows) ||
			!want && (strings.Contains(got, "ERROR") || strings.Contains(got, "NOTICE")) {
			x.t.Errorf("%s: %s", text, got)
		}
	}
}

func TestFailedRowBlocksOnlyItsWindows(t *testing.T) {
	x := SingleNode(t)
	const view = `;CREATE MATERIALIZED VIEW %s AS SELECT window_end AS e, sum(amount::int)
		FROM %s GROUP BY window_start, window_end`
	x.MustExec("CREATE STREAM s (amount text, at timestamp, WATERMARK FOR at AS at)" +
		fmt.Sprintf(view, "months", "TUMBLE(s, at, INTERVAL '1 month')") +
		fmt.Sprintf(view, "hops", "HOP(s, at, INTERVAL '1 day', INTERVAL '2 days')") +
		fmt.Sprintf(view, "growing", "CUMULATE(s, at, INTERVAL '1 hour', INTERVAL '1 day')") +
		"; INSERT INTO s VALUES ('1', '2025-01-10'), ('x', '2025-02-10 05:30')")
	x.expectRefusals(map[string]bool{
		"SELECT FROM months WHERE e <= '2025-02-01'":       false,
		"SELECT FROM months WHERE e = '2025-03-01'":        true,
		"SELECT FROM hops WHERE e <= '2025-02-10'":         false,
		"SELECT FROM hops WHERE e = '2025-02-11'":          true,
		"SELECT FROM hops WHERE e = '2025-02-12'":          true,
		"SELECT FROM hops WHERE e = '2025-02-13'":          false,
		"SELECT FROM growing WHERE e = '2025-02-10 05:00'": false,
		"SELECT FROM growing WHERE e = '2025-02-11'":       true,
	})
}

// A reader must not find out that a customer has a failed row, if it cannot see that customer.
func TestFailedRowsDiscloseNoHiddenGroup(t *testing.T) {
	x := NewScript(t, "orgs=(alpha, beta)")
	x.KeepOneNode()
	x.Block(nil)
	x.SignAs("alpha")
	x.MustExec(`CREATE TABLE t (c text, amount text); CREATE TABLE shown (c text);
		INSERT INTO t VALUES ('beta', '1'), ('secret', 'x');
		CREATE MATERIALIZED VIEW v AS SELECT c, sum(amount::int) AS n FROM t GROUP BY c;
		CREATE MATERIALIZED VIEW own AS TABLE v; ALTER MATERIALIZED VIEW own ENABLE ROW LEVEL SECURITY;
		CREATE POLICY p ON own USING (c = current_user);
		CREATE VIEW small AS SELECT * FROM v WHERE n < 5;
		CREATE VIEW listed AS SELECT * FROM v WHERE c IN (TABLE shown);
		GRANT SELECT ON own, small, listed TO beta`)
	x.SignAs("beta")
	x.MustExec("CREATE MATERIALIZED VIEW copy AS TABLE alpha.small")
	for _, guess := range []string{"'secret'", "'other'"} {
		x.expectRefusals(map[string]bool{
			"TABLE alpha.own":                                               false,
			"SELECT FROM alpha.own WHERE c = " + guess:                      false,
			"SELECT FROM alpha.own WHERE 1 / (c <> " + guess + ")::int = 1": true,
			"SELECT FROM alpha.small WHERE c = " + guess:                    true,
			"SELECT FROM alpha.listed WHERE c = " + guess:                   true,
			"SELECT FROM copy WHERE c = " + guess:                           true,
		})
	}
}

func TestLimitOfTracingFailedRows(t *testing.T) {
	x := SingleNode(t)
	x.MustExec(`CREATE TABLE t (c text, n int); INSERT INTO t VALUES ('a', 0);
		CREATE MATERIALIZED VIEW v AS SELECT c, 1 / n AS n FROM t`)
	snap := x.Snapshot()
	query := queryAs(t, snap, "SELECT FROM v WHERE c = 'b'", x.reading()).Plan
	check := func(budget *batch.Budget) bool {
		c := sysunits.Completeness{Budget: budget, Errors: func(def *catalog.Relation) state.Reader {
			return snap.Version.Reader(units.RowsOf(def))
		}}
		return c.Check(query, snap.Catalog, snap.Status) == nil
	}
	all := &batch.Budget{Left: tracing.MaxWork}
	check(all)
	if need := tracing.MaxWork - all.Left; !check(&batch.Budget{Left: need}) ||
		check(&batch.Budget{Left: need - 1}) {
		t.Errorf("the query does not need exactly %d units", need)
	}
}

func TestUpgradeKeepsViewsWithFailedRowsReadable(t *testing.T) {
	x := votedUpgradeFrom(t, 4, protocol.UpgradeName("", 5), "")
	x.SignAs("alpha")
	x.Exec(`CREATE TABLE d (n int); INSERT INTO d VALUES (0), (2);
		CREATE MATERIALIZED VIEW broken AS SELECT 2 / n AS n FROM d;
		CREATE MATERIALIZED VIEW above AS SELECT sum(n) FROM broken;
		CREATE MATERIALIZED VIEW whole AS SELECT 2 / (n - 1) AS n FROM d`, true)
	meaning := func() catalog.Digest {
		cat := x.Snapshot().Catalog
		return catalog.Object{Relation: cat.Find("alpha.broken")}.Meaning()
	}
	before := meaning()
	for _, org := range fourOrgs {
		x.supports(org)
	}
	x.Command("blocks n=6", "")
	x.execAs("alpha", "INSERT INTO d VALUES (1)", "ok 1\n")
	x.Restart()
	if got := x.Query("TABLE above"); !strings.HasPrefix(got, "NOTICE 01F01") || meaning() != before {
		t.Errorf("after the upgrade: %s", got)
	}
	x.expectRefusals(map[string]bool{"TABLE whole": true})
	x.MustExec("ALTER MATERIALIZED VIEW broken RESET (on_error)")
	x.expectRefusals(map[string]bool{"TABLE above": true})
}
