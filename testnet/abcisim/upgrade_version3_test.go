package abcisim

import (
	"fmt"
	"strings"
	"testing"

	"weir/protocol"
)

// amountViews are queries of a stream, in which ? is a factor that changes.
var amountViews = []struct {
	query  string
	rounds bool
}{
	{"SELECT customer, ? * count(*) AS x, sum(p) AS p FROM %s GROUP BY 1", false},
	{"SELECT customer, ? * sum(kwh) AS x FROM %s GROUP BY 1", true},
	{"SELECT customer, ? * avg(p) AS x FROM %s GROUP BY 1", true},
	{"SELECT customer, ? * sum(0.3 * kwh) AS x FROM %s WHERE kwh * 2 > 1 GROUP BY 1", true},
	{"SELECT customer, ? * sum(price * kwh) AS x FROM %s JOIN tariffs USING (customer) " +
		"GROUP BY 1 HAVING sum(kwh) > 0", true},
	{"SELECT at::date, ? * round(sum(kwh), 2) AS x, count(DISTINCT p) FROM %s GROUP BY 1", true},
	{"SELECT (at::text)::timestamptz, ? * count(*) AS x FROM %s GROUP BY 1", true},
	{"SELECT window_start, sum(0.3 * kwh) AS y, ? * sum(0.3 * kwh) AS x " +
		"FROM TUMBLE(%s, at, interval '1 hour') GROUP BY 1 EMIT ON WINDOW CLOSE", true},
}

// TestViewOfVersion3KeepsItsTotalsWhenReplaced backs docs/operations/upgrade.md. Each view has a
// twin over a stream that forgets nothing.
func TestViewOfVersion3KeepsItsTotalsWhenReplaced(t *testing.T) {
	x := Restarting(t, 3, "orgs=(alpha) segment_leaves=1")
	x.SignAs("alpha")
	const columns = "(customer text, kwh numeric, p numeric(12,2), at timestamptz, " +
		"WATERMARK FOR at AS at)"
	x.MustExec("CREATE STREAM lossy " + columns + " WITH (retention = '1 second')")
	x.MustExec("CREATE STREAM whole " + columns)
	x.MustExec("CREATE TABLE tariffs (customer text PRIMARY KEY, price numeric(8,4))")
	x.MustExec("INSERT INTO tariffs VALUES ('a', 0.3), ('b', 0.45)")
	define := func(i int, stream, factor string) string {
		query := fmt.Sprintf(strings.ReplaceAll(amountViews[i].query, "?", factor), stream)
		const replace = "CREATE OR REPLACE MATERIALIZED VIEW %s%d AS %s"
		return x.Exec(fmt.Sprintf(replace, stream, i, query), false)
	}
	hour := 0
	write := func() {
		for _, stream := range []string{"lossy", "whole"} {
			x.MustExec(fmt.Sprintf("INSERT INTO %s VALUES ('a', 1.25, 2, '2020-01-01 %d:10Z'), "+
				"('b', 7.5, 3.5, '2020-01-01 %[2]d:20Z')", stream, hour))
		}
		hour++
		x.Command("blocks n=3 wait=60", "")
		x.SignAs("alpha")
	}
	for i := range amountViews {
		define(i, "lossy", "1")
		define(i, "whole", "1")
	}
	write()
	write()
	x.upgradeToVersion4()
	for _, factor := range []string{"1", "2", "3.5"} {
		for i, v := range amountViews {
			out := define(i, "lossy", factor)
			if errorsOf(out) != "" || strings.Contains(out, "38 digits") != v.rounds {
				t.Errorf("%s, with %s: %s", v.query, factor, out)
			}
			if out := define(i, "whole", factor); strings.Contains(out, "38 digits") {
				t.Errorf("%s keeps rounding although it can be rebuilt", v.query)
			}
		}
		write()
		x.Restart()
		for i, v := range amountViews {
			const query = "SELECT * FROM %s%d ORDER BY 1"
			got, want := x.Query(fmt.Sprintf(query, "lossy", i)), x.Query(fmt.Sprintf(query, "whole", i))
			if got != want {
				t.Fatalf("%s, with %s:\n%s\nwant:\n%s", v.query, factor, got, want)
			}
		}
	}
}

func (x *Script) upgradeToVersion4() {
	x.MustExec(fmt.Sprintf("CALL propose($$CALL upgrade(4, %d, '%s')$$)", x.Height()+12,
		protocol.UpgradeName("", 4)))
	x.supports("alpha")
	x.Command("blocks n=12", "")
	x.SignAs("alpha")
}

func TestOnConflictFindsExpressionIndexesOfVersion3(t *testing.T) {
	keys := []string{
		"round(a, 2)", "(d->>'k')::numeric", "jsonb_path_query_first(d, '$.k')", "extract(year FROM at)",
	}
	x := NewScript(t, "version=3 orgs=(alpha)")
	x.SignAs("alpha")
	x.MustExec("CREATE TABLE t (a numeric, d jsonb, at timestamp, n int)")
	for _, key := range keys {
		x.MustExec("CREATE UNIQUE INDEX ON t ((" + key + "))")
	}
	const insert = `INSERT INTO t VALUES (1, '{"k": 1}', '2026-01-01', 0)`
	x.MustExec(insert)
	x.upgradeToVersion4()
	for _, key := range keys {
		x.MustExec(insert + " ON CONFLICT ((" + key + ")) DO UPDATE SET n = t.n + 1")
	}
	if got := x.Query("SELECT n FROM t"); !strings.Contains(got, fmt.Sprint(len(keys))) {
		t.Errorf("after %d updates: %s", len(keys), got)
	}
	out := x.Exec(insert+" ON CONFLICT ((round(a, 3))) DO NOTHING", false)
	if !strings.Contains(out, "42P10") {
		t.Errorf("another expression: %s", out)
	}
}

func TestPlainViewOfVersion3CanBeReplacedByItsOwnText(t *testing.T) {
	const view = "CREATE OR REPLACE VIEW v AS SELECT at::timestamp(6) AS at FROM t"
	x := NewScript(t, "version=3 orgs=(alpha)")
	x.SignAs("alpha")
	x.MustExec("CREATE TABLE t (at timestamp); " + view + "; CREATE VIEW above AS TABLE v; " +
		"CREATE MATERIALIZED VIEW latest AS SELECT max(at) FROM above")
	x.upgradeToVersion4()
	x.MustExec(view + "; INSERT INTO t VALUES ('2026-01-01 00:00:00.123456')")
	if got := x.Query("TABLE latest"); !strings.Contains(got, "00:00:00.123456") {
		t.Error(got)
	}
}
