package abcisim

import "testing"

const timedStreams = `CREATE STREAM a (k int, ts timestamp, WATERMARK FOR ts AS ts);
	CREATE STREAM b (k int, ts timestamp, WATERMARK FOR ts AS ts)`

func emitting(name, query string) string {
	return "CREATE MATERIALIZED VIEW " + name + " AS " + query + " EMIT ON WINDOW CLOSE"
}

func countPerWindow(window string) string {
	return "SELECT window_start AS ws, window_end AS we, count(*) AS n FROM " + window +
		" GROUP BY 1, 2"
}

const yearlyTotal = "SELECT sum(n) AS n FROM fine GROUP BY date_trunc('year', ws)"

func TestRollupByWindowStartEmits(t *testing.T) {
	for window, want := range map[string]string{
		"TUMBLE(a, ts, '1 hour')": "2", "TUMBLE(a, ts, '1 month')": "2",
		"HOP(a, ts, '1 hour', '2 hours')": "5", "CUMULATE(a, ts, '1 hour', '2 hours')": "3",
		"SESSION(a, ts, '1 hour')": "3",
	} {
		x := NewScript(t)
		x.MustExec(timedStreams)
		x.MustExec(emitting("fine", countPerWindow(window)))
		x.MustExec(emitting("coarse", yearlyTotal))
		x.MustExec("INSERT INTO a VALUES (1, '2020-06-01'), (1, '2020-12-31 23:30')")
		x.expectRows("SELECT count(*) FROM coarse", "0")
		x.MustExec("INSERT INTO a VALUES (1, '2021-01-01 00:10')")
		x.MustExec("INSERT INTO a VALUES (1, '2021-03-01')")
		x.expectRows("SELECT n FROM coarse", want)
	}
}

func TestViewThatWouldNeverEmitIsRejected(t *testing.T) {
	x := NewScript(t, "version=2 orgs=(alpha)")
	x.SignAs("alpha")
	x.MustExec(timedStreams)
	fine := emitting("fine", countPerWindow("TUMBLE(a, ts, '1 hour')"))
	x.MustExec(fine)
	x.MustExec(emitting("older", yearlyTotal))
	x.upgradeToVersion3()
	x.SignAs("alpha")
	x.expect(x.Exec(emitting("coarse", yearlyTotal), false), "no watermark reaches")
	x.MustExec("CREATE OR REPLACE" + fine[len("CREATE"):])
	x.MustExec(emitting("coarse", yearlyTotal))
	x.MustExec("INSERT INTO a VALUES (1, '2020-06-01'), (1, '2021-06-01')")
	x.expectRows("SELECT n FROM coarse UNION ALL SELECT n FROM older", "1 1")

	x.SignAs("alpha")
	x.MustExec(`CREATE STREAM w (t timestamp, u timestamp,
		WATERMARK FOR t AS t, WATERMARK FOR u AS u)`)
	x.expect(x.Exec(emitting("v", "SELECT u FROM SESSION(w, t, '1 hour', u) GROUP BY u"), false),
		"no watermark reaches")
}

func TestClosingViewKeepsUnmatchedRows(t *testing.T) {
	x := NewScript(t)
	x.MustExec(timedStreams)
	const left = "SELECT b.ts AS bt, a.ts FROM a LEFT JOIN b ON a.ts = b.ts"
	const full = "SELECT a.ts FROM a FULL JOIN b ON a.ts = b.ts"
	x.MustExec(emitting("grouped", left+" GROUP BY 1, 2"))
	x.MustExec("CREATE MATERIALIZED VIEW pairs WITH (allowed_lateness = '1 s') AS " + left)
	x.MustExec(emitting("stacked", "SELECT * FROM pairs"))
	x.expect(x.Exec(emitting("v", full+" GROUP BY 1"), false), "outer join can make NULL")
	x.MustExec(emitting("v", full+" WHERE a.ts IS NOT NULL GROUP BY 1"))
	x.MustExec(emitting("monthly", countPerWindow("TUMBLE(pairs, bt, '1 month')")))
	x.MustExec("INSERT INTO a VALUES (1, '2020-01-01'), (1, '2021-01-01')")
	x.MustExec("INSERT INTO b VALUES (1, '2021-01-01')")
	for _, view := range []string{"grouped", "stacked", "v"} {
		x.expectRows("SELECT count(*) FROM "+view, "1")
	}
}

func TestInlinedViewReadsItsColumnsAfterAddColumn(t *testing.T) {
	x := NewScript(t)
	x.MustExec(timedStreams)
	x.MustExec("CREATE MATERIALIZED VIEW early AS SELECT ts, weir_offset AS n FROM a")
	x.MustExec("ALTER STREAM a ADD COLUMN e bigint DEFAULT 77")
	x.MustExec(emitting("v", "SELECT ts, n FROM early UNION ALL SELECT ts, e FROM a"))
	x.MustExec("INSERT INTO a (ts) VALUES ('2020-01-01'), ('2021-01-01')")
	x.expectRows("SELECT n FROM v ORDER BY n", "0 77")
}

func TestClosingViewFollowsTheViewThatItInlines(t *testing.T) {
	x := NewScript(t)
	x.MustExec(timedStreams)
	x.MustExec("CREATE VIEW base AS SELECT k, ts FROM a")
	x.MustExec("CREATE MATERIALIZED VIEW low AS SELECT k, ts FROM base")
	x.MustExec(emitting("direct", "SELECT k FROM low"))
	x.expect(x.Exec("DROP MATERIALIZED VIEW low", false), "2BP01")
	x.MustExec("CREATE MATERIALIZED VIEW middle AS SELECT k, ts FROM low")
	x.MustExec("CREATE VIEW high AS SELECT k, ts FROM middle")
	x.MustExec(emitting("indirect", "SELECT k FROM high"))
	x.MustExec("INSERT INTO a VALUES (1, '2020-01-01'), (2, '2021-01-01')")
	const both = "SELECT k FROM direct UNION ALL SELECT k FROM indirect"
	x.MustExec("CREATE OR REPLACE MATERIALIZED VIEW low AS SELECT 10 * k AS k, ts FROM base")
	x.expectRows(both, "10 10")
	x.MustExec("CREATE OR REPLACE VIEW base AS SELECT 2 * k AS k, ts FROM a")
	x.expectRows(both, "20 20")
	x.MustExec("DROP VIEW base CASCADE")
	x.Restart()
}

func TestInlinedViewNeedsSelect(t *testing.T) {
	x := NewScript(t, "orgs=(alpha,beta)")
	x.SignAs("alpha")
	x.MustExec(timedStreams)
	x.MustExec("CREATE MATERIALIZED VIEW low AS SELECT k, ts FROM a")
	x.MustExec("GRANT SELECT ON a TO beta; REVOKE SELECT ON low FROM PUBLIC")
	x.MustExec("GRANT USAGE ON SCHEMA alpha TO beta")
	x.SignAs("beta")
	x.expect(x.Exec(emitting("v", "SELECT k FROM alpha.low"), false), "permission denied for low")
	x.MustExec(emitting("v", "SELECT k FROM alpha.a"))
}
