package abcisim

import "testing"

func withRates(t *testing.T) *Script {
	x := NewScript(t)
	x.MustExec(`CREATE STREAM rates (k int, v int, ts timestamp, WATERMARK FOR ts AS ts);
		CREATE TABLE h (k int PRIMARY KEY, v int) WITH (history = true);
		CREATE TABLE o (k int, ts timestamp)`)
	x.MustExec("INSERT INTO o VALUES (1, '2999-01-01'); INSERT INTO h VALUES (1, 5)")
	return x
}

func TestTemporalJoinTakesTheLastVersionOfOneTime(t *testing.T) {
	x := withRates(t)
	const query = "SELECT v FROM o JOIN rates FOR SYSTEM_TIME AS OF o.ts USING (k)"
	x.MustExec("CREATE MATERIALIZED VIEW priced AS " + query)
	for _, v := range []string{"1", "3", "2"} {
		x.MustExec("INSERT INTO rates VALUES (1, " + v + ", '2020-01-01')")
		x.expectRows(query+" UNION SELECT v FROM priced", v)
	}
}

func TestUpdateFromTemporalJoinWithComputedKey(t *testing.T) {
	x := withRates(t)
	x.MustExec("UPDATE o t SET k = v FROM o JOIN h FOR SYSTEM_TIME AS OF o.ts USING (k)")
	x.expectRows("SELECT k FROM o", "5")
}

func TestMisleadingTemporalJoinsAreRejected(t *testing.T) {
	x := withRates(t)
	x.MustExec(`CREATE MATERIALIZED VIEW latest AS
		SELECT DISTINCT ON (k) * FROM rates ORDER BY k, ts DESC`)
	for join, want := range map[string]string{
		"JOIN h USING (k), h g FOR SYSTEM_TIME AS OF o.ts":                       "right side",
		"JOIN h USING (k) UNION SELECT 1 FROM h FOR SYSTEM_TIME AS OF o.ts":      "right side",
		"ASOF JOIN h FOR SYSTEM_TIME AS OF o.ts USING (k)":                       "42601",
		"LEFT JOIN h FOR SYSTEM_TIME AS OF o.ts ON h.k = o.k AND random() < 0.5": "join condition",
		"JOIN latest FOR SYSTEM_TIME AS OF o.ts USING (k)":                       "only one version",
	} {
		x.expect(x.Exec("INSERT INTO o SELECT 1 FROM o "+join, false), want)
	}
}
