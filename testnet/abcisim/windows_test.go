package abcisim

import "testing"

func TestWindowOutOfRangeFailsItsRow(t *testing.T) {
	x := NewScript(t)
	x.MustExec(`CREATE TABLE t (id int PRIMARY KEY, ts timestamp);
		INSERT INTO t VALUES (1, '2020-01-01'), (2, '294246-12-31 23:00')`)
	for _, window := range []string{
		"TUMBLE(t, ts, '100 days')", "HOP(t, ts, '50 days', '100 days')",
		"CUMULATE(t, ts, '50 days', '100 days')",
	} {
		x.expect(x.Exec("CREATE TABLE c AS SELECT * FROM "+window, false), "22008")
		x.MustExec("CREATE MATERIALIZED VIEW v WITH (on_error = 'warn') AS SELECT * FROM " + window)
		x.MustExec("INSERT INTO t VALUES (3, '4714-11-24 BC')")
		x.expectRows("SELECT DISTINCT id FROM v", "1")
		x.expectRows("SELECT count(*) FROM v_errors", "2")
		x.MustExec("DELETE FROM t WHERE id = 3")
		x.expectRows("SELECT count(*) FROM v_errors", "1")
		x.MustExec("DROP MATERIALIZED VIEW v")
	}
}

func TestWindowArgumentsAreNotIgnored(t *testing.T) {
	x := NewScript(t)
	x.MustExec("CREATE TABLE t (ts timestamp); INSERT INTO t VALUES ('2020-01-01')")
	x.expectRows("SELECT count(*) FROM TUMBLE(t, ts, '100000000 days')", "1")
	x.expectRows("SELECT count(*) FROM t GROUP BY (SESSION(ts, '1 day'))", "1")
	for window, want := range map[string]string{
		"TUMBLE(t, ts, '100000000 days 1 microsecond')": "22023",
		"TUMBLE(t, t, '1 day')":                         "42804",
		"SESSION(t, ts, '1 day', t)":                    "42804",
		"TUMBLE(DISTINCT t, ts, '1 day')":               "42809",
	} {
		x.expect(x.Query("SELECT * FROM "+window), want)
	}
}

func TestGroupSessionMergesRowsOneGapApart(t *testing.T) {
	x := NewScript(t)
	x.MustExec(timedStreams)
	x.MustExec(emitting("v", `SELECT count(*) AS n, SESSION_END(ts, '1 hour')::time AS till
		FROM a GROUP BY SESSION(ts, '1 hour')`))
	for _, at := range []string{"01:00", "02:00", "03:00:00.000001"} {
		x.MustExec("INSERT INTO a VALUES (1, '2020-01-01 " + at + "')")
	}
	x.expectRows("SELECT n FROM v WHERE till = '03:00'", "2")
	x.expectRows("SELECT count(DISTINCT window_end) FROM SESSION(a, ts, '1 hour')", "2")
}
