package abcisim

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"weir/client/verify"
	"weir/protocol"
)

// expectLate checks how many views the self-contained proof of a query names for their late rows.
func (x *Script) expectLate(query string, views int) {
	x.t.Helper()
	v, err := x.Verdict(query, verify.Demand{})
	if err != nil {
		x.t.Fatal(err)
	}
	if strings.Count(strings.Join(v.Warnings, "\n"), "came late") != views {
		x.t.Errorf("the proof of %s has the warnings %q", query, v.Warnings)
	}
}

const dailyBill = `MATERIALIZED VIEW bill AS SELECT window_end, sum(v) AS v
	FROM TUMBLE(b, ts, '1 day') GROUP BY 1 EMIT ON WINDOW CLOSE`

func TestProofStatesLateRows(t *testing.T) {
	for cause, closeDay := range map[string]func(*Script){
		"a new producer": func(x *Script) {
			x.MustExec(insertion("b", streamRow{minute: 2000}))
			x.UseWriter("new")
		},
		"an idle stream": func(x *Script) {
			x.MustExec("ALTER STREAM b SET (idle_timeout = '1 minute')")
			x.Advance(time.Hour)
			x.Command("blocks n=2", "")
		},
	} {
		t.Run(cause, func(t *testing.T) {
			x := Restarting(t, protocol.Newest)
			x.MustExec(twoStreams + "CREATE " + dailyBill +
				"; CREATE MATERIALIZED VIEW total AS SELECT sum(v) FROM bill")
			x.MustExec(insertion("b", streamRow{minute: 9, v: 1}))
			x.MustExec(insertion("b", streamRow{v: 10})) // late, but its day is open
			closeDay(x)
			x.expectLate("TABLE bill", 0)
			x.MustExec(insertion("b", streamRow{v: 1000}))
			x.Restart()
			x.wantClosed("bill", "11", 1)
			x.expectLate("TABLE bill", 1)
			x.expectLate("TABLE total", 2)
			x.MustExec("DROP MATERIALIZED VIEW total")
			for keeps, query := range []string{
				strings.TrimSuffix(dailyBill, "EMIT ON WINDOW CLOSE"), dailyBill,
			} {
				x.MustExec("CREATE OR REPLACE " + query)
				x.awaitBackfills()
				x.expectLate("TABLE bill", keeps)
			}
		})
	}
}

func TestProofStatesLateRowsFromBeforeTheUpgrade(t *testing.T) {
	x := NewScript(t, "version=4 orgs=(alpha)")
	x.SignAs("alpha")
	x.MustExec(twoStreams + "CREATE " + dailyBill + ";" + advancing("b", 2000))
	x.MustExec(insertion("b", streamRow{v: 1}))
	x.MustExec(fmt.Sprintf("CALL propose($$CALL upgrade(5, %d, '%s')$$)", x.Height()+12,
		protocol.UpgradeName("", 5)))
	x.supports("alpha")
	x.Command("blocks n=12", "")
	x.SignAs("alpha")
	x.expectLate("TABLE bill", 1)
}

func TestCutoverAcceptsOnlyWhatItCanCheck(t *testing.T) {
	x := SingleNode(t)
	x.MustExec(`CREATE STREAM s (k int, t timestamp, u timestamp, WATERMARK FOR t AS t);
		CREATE STREAM other (k int, t timestamp, u timestamp);
		CREATE MATERIALIZED VIEW swapped AS SELECT k, u AS t FROM s`)
	const (
		byCase   = "SELECT CASE WHEN k > %d THEN t ELSE u END AS p FROM s"
		sessions = "SELECT window_end AS p FROM SESSION(%s, t, '%d minutes', k) q"
		plain    = "SELECT t AS p FROM s"
		filtered = "(SELECT * FROM s WHERE k > 0)"
	)
	for i, c := range []struct{ old, next, want string }{
		{plain, plain + " WHERE k > 0", "ok"},
		{plain, "SELECT u AS p FROM s", "0A000"},
		{plain, "SELECT t AS p FROM swapped", "0A000"},
		{plain, fmt.Sprintf(byCase, 0), "0A000"},
		{fmt.Sprintf(byCase, 0), fmt.Sprintf(byCase, 0), "ok"},
		{fmt.Sprintf(byCase, 0), fmt.Sprintf(byCase, 1), "0A000"},
		{"SELECT coalesce(t, u) AS p FROM s", "SELECT coalesce(u, t) AS p FROM s", "0A000"},
		{"SELECT max(t) AS p FROM s GROUP BY k", "SELECT max(t) AS p FROM s GROUP BY u", "0A000"},
		{fmt.Sprintf(sessions, "s", 5), fmt.Sprintf(sessions, "s", 5), "ok"},
		{fmt.Sprintf(sessions, "s", 5), fmt.Sprintf(sessions, "s", 6), "0A000"},
		{fmt.Sprintf(sessions, "s", 5), fmt.Sprintf(sessions, filtered, 5), "0A000"},
		{plain, plain + " UNION ALL SELECT u FROM other", "ok"},
		{plain + " UNION ALL SELECT u FROM s", plain, "0A000"},
	} {
		const view = "MATERIALIZED VIEW v%d %s AS SELECT p, %d * count(*) AS n FROM (%s) q GROUP BY p"
		x.MustExec("CREATE " + fmt.Sprintf(view, i, "", 1, c.old))
		got := x.Exec("CREATE OR REPLACE "+
			fmt.Sprintf(view, i, "FROM WINDOW p = '2025-02-01'", 2, c.next), false)
		if !strings.HasPrefix(strings.TrimPrefix(got, "ERROR "), c.want) {
			t.Errorf("from %s to %s: %s", c.old, c.next, got)
		}
	}
}
