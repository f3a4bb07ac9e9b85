package abcisim

import (
	"fmt"
	"strings"
	"testing"

	"weir/internal/longtest"
	"weir/protocol"
)

func TestRangeFrameDoesNotWrapDistantDates(t *testing.T) {
	const query = "SELECT d, count(*) OVER (ORDER BY d RANGE '1 mon' PRECEDING) AS n FROM t"
	for version, want := range map[uint32]string{2: "{0,0,3,4,1}", 3: "{1,2,1,2,1}"} {
		x := Restarting(t, version)
		x.Block(nil)
		x.SkipChecks = version == 2 // whose blocks keep their results
		x.MustExec(`CREATE TABLE t (d date PRIMARY KEY); INSERT INTO t VALUES
			('2020-01-01'), ('2020-01-02'), ('400000-02-29'), ('400000-03-31'), ('700000-01-01');
			CREATE TABLE written AS ` + query + "; CREATE MATERIALIZED VIEW v AS " + query)
		x.Query(query)
		x.expect(x.Query("SELECT array_agg(n ORDER BY d) FROM written"), want)
		x.expect(x.Query("SELECT array_agg(n ORDER BY d) FROM v"), want)
	}
}

func TestTimeWeightedAverageRefusesUnboundedTimes(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	x.Block(nil)
	for times, want := range map[string]string{
		"-infinity,2024-01-01": "22008", "2024-01-01,infinity": "22008",
		"4000-01-01 BC,294000-01-01": "22008", "2024-01-01,294000-01-01": "7.5",
	} {
		x.expect(x.Query("SELECT time_weighted_avg(7.5, t) FROM unnest('{"+times+"}'::timestamp[]) t"),
			want)
	}
}

// PostgreSQL lacks these queries or overflows in them. The script compares their views and results
// with the evaluator of proofs.
func TestProofsAndViewsAgreeOnExtremeValues(t *testing.T) {
	common := []string{
		"a.id, b.x FROM t a ASOF LEFT JOIN t b ON a.k = b.k AND a.x > b.x",
		"a.id, b.x FROM t a ASOF JOIN t b ON a.k = b.k AND a.x <= b.x",
		"id, sum(id) OVER (ORDER BY x RANGE BETWEEN $by PRECEDING AND $by FOLLOWING) FROM t",
		"id, sum(id) OVER (ORDER BY x DESC RANGE BETWEEN $by PRECEDING AND $by PRECEDING) FROM t",
		"a.id, b.x FROM t a FULL JOIN t b ON a.k = b.k AND a.x BETWEEN b.x - $by AND b.x + $by",
		"id, window_end FROM TUMBLE(t, x, $by)",
		"id, window_end FROM HOP(t, x, $by, 2 * $by)",
		"id, window_end FROM CUMULATE(t, x, $by, 2 * $by)",
		"id, window_start, window_end FROM SESSION(t, x, $by, k)",
		"count(*), window_start, window_end FROM SESSION(t, x, $by) GROUP BY 2, 3",
		"* FROM t MATCH_RECOGNIZE (ORDER BY x MEASURES b.id AS id AFTER MATCH SKIP TO NEXT ROW " +
			"PATTERN (a b) WITHIN $by DEFINE b AS true)",
	}
	for call := range strings.FieldsSeq(`sum(x) avg(x) var_samp(x) stddev_pop(x) skewness(x) corr(x,id)
		covar_pop(x,x) linreg(x,id) max_by(id,x) jsonb_agg(x) ewma(x,0.5) time_weighted_avg(id,x)`) {
		common = append(common, "id, "+call+" OVER (ORDER BY id ROWS 2 PRECEDING) FROM t")
	}
	const times = "-infinity,4714-11-24 BC,4714-11-25 BC,1970-01-01,294246-12-30,294246-12-31"
	for _, c := range []struct{ kind, values, by string }{
		{"bigint", "-9223372036854775808,-1,0,9223372036854775807", "9223372036854775807"},
		{"numeric", "-9e37,-1e-30,0,0.5,8e37,9e37", "9e37"},
		{"numeric", "-Infinity,-9e3999,-1e-60,0,1e38,9e3999,Infinity,NaN", "9e3999"},
		{"numeric", "-Infinity,1e-30,1e30,Infinity,NaN", "'Infinity'::numeric"},
		{"float8", "-Infinity,-1.7e308,-0,0,5e-324,1.7e308,Infinity,NaN", "'Infinity'::float8"},
		{"interval", "-178000000 years,-1 us,0,2562047788 hours,178000000 years", "interval '1 day'"},
		{"timestamp", times + ",infinity", "interval '2 days'"},
		{"timestamptz", times + ",infinity", "interval '30000 days'"},
		{"date", times + ",294247-01-01,5874897-12-31,infinity", "interval '2 days'"},
		{"date", times + ",294247-01-01,5874897-12-31,infinity", "interval '300000 years'"},
	} {
		t.Run(c.kind, func(t *testing.T) {
			x := Restarting(t, protocol.Newest)
			x.Block(nil)
			x.MustExec("CREATE TABLE t (id int PRIMARY KEY, k int, x " + c.kind + ")")
			var queries []string
			for i, q := range common {
				q = "SELECT " + strings.ReplaceAll(q, "$by", c.by)
				out := x.Exec(fmt.Sprintf("CREATE MATERIALIZED VIEW v%d AS %s", i, q), false)
				if !strings.Contains(out, "ERROR") {
					queries = append(queries, q)
				}
			}
			if len(queries) < 5 {
				t.Errorf("only %q apply", queries)
			}
			values := strings.Split(c.values, ",")
			for i, v := range values {
				x.MustExec(fmt.Sprintf("INSERT INTO t VALUES (%d, 0, '%s')", i, v))
			}
			for i := range values {
				for _, q := range queries {
					x.Query(q)
				}
				x.MustExec(fmt.Sprint("DELETE FROM t WHERE id = ", i))
			}
		})
	}
}

// An evaluator that compared all pairs of rows would need hours for these proofs.
func TestProofsOfLargeJoinsAndWindowsAreVerified(t *testing.T) {
	longtest.Require(t, "proves large queries")
	x := Restarting(t, protocol.Newest)
	x.Block(nil)
	x.MustExec("CREATE TABLE t (n int PRIMARY KEY, k int, at timestamptz)")
	for i := range 4 {
		x.MustExec(fmt.Sprintf(
			"INSERT INTO t SELECT n, 0, to_timestamp(n) FROM generate_series(%d, 20000, 4) n", i+1))
	}
	for query, want := range map[string]int{
		"b.n FROM t a JOIN t b ON a.n = b.n + 1":                                19999,
		"b.n FROM t a JOIN t b ON a.at > b.at AND a.at <= b.at + interval '1s'": 19999,
		"b.n FROM t a ASOF JOIN t b ON a.k = b.k AND a.at > b.at":               19999,
		"n FROM t EXCEPT SELECT 2 * n FROM t":                                   19999,
		"count(*) FROM SESSION(t, at, interval '2s') GROUP BY window_start":     20000,
		"lag(n) IGNORE NULLS OVER (ORDER BY n) FROM t":                          19999,
		"sum(n) OVER (ORDER BY n) + max(n) OVER (ORDER BY n) FROM t":            200030000,
		"var_samp(n) OVER () FROM t":                                            33335000,
	} {
		x.expect(x.Query("SELECT max(v) FROM (SELECT "+query+") q (v)"), fmt.Sprint(want))
	}
}
