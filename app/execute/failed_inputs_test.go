package execute_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"weir/app/execute"
	"weir/app/link"
	"weir/app/sysunits"
	"weir/app/units"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/state"
	"weir/testnet/abcisim"
)

const owed = `CREATE TABLE invoice (id int PRIMARY KEY, customer text, amount text);
	INSERT INTO invoice VALUES (-1, 'a', '10'), (-2, 'b', '5');
	CREATE MATERIALIZED VIEW owed AS SELECT customer, sum(amount::int) AS eur FROM invoice GROUP BY 1;
	CREATE MATERIALIZED VIEW healthy AS SELECT * FROM owed WHERE customer <> 'a'`

func TestLinksFollowTheGroupsOfFailedRows(t *testing.T) {
	s := newSource(t, "north", owed)
	const columns = " (network text, customer text, eur bigint) FROM NETWORK north VIEW "
	r := newReader(t, "CREATE TABLE owed"+columns+"owed; CREATE TABLE healthy"+columns+"healthy", s)
	for _, c := range []struct{ change, owed, healthy string }{
		{"INSERT INTO invoice VALUES (1, 'c', '1')", "16", "6"},
		{"INSERT INTO invoice VALUES (2, 'a', 'x'), (3, 'b', '1')", "paused", "7"},
		{"UPDATE invoice SET customer = 'b' WHERE id = 2", "paused", "paused"},
		{"UPDATE invoice SET amount = '2' WHERE id = 2", "19", "9"},
	} {
		s.MustExec(c.change)
		for name, want := range map[string]string{"owed": c.owed, "healthy": c.healthy} {
			r.sync(name, s)
			got := strings.TrimSpace(r.Query("SELECT sum(eur) FROM " + name))
			if problems := linkProblems(r.Script, name); problems != "" {
				contains(t, problems, "the source has failed rows")
				got = "paused"
			}
			if got != want {
				t.Errorf("after %s, %s has %s, want %s", c.change, name, got, want)
			}
		}
	}
}

func TestLimitOfExcludingFailedRowsFromViews(t *testing.T) {
	x := abcisim.SingleNode(t)
	x.MustExec(owed)
	healthy, rows := x.RelationID("healthy"), 0
	// grow adds failed rows, and returns the work of excluding them all.
	grow := func(to int) int64 {
		for rows < to {
			last := min(to, rows+2000)
			x.MustExec(fmt.Sprintf("INSERT INTO invoice SELECT i, 'a', 'x' || i "+
				"FROM generate_series(%d, %d) i", rows+1, last))
			rows = last
		}
		snap, budget := x.Snapshot(), &batch.Budget{Left: 2 * execute.MaxExclusionWork}
		c := sysunits.Completeness{Budget: budget, Errors: func(def *catalog.Relation) state.Reader {
			return snap.Version.Reader(units.RowsOf(def))
		}}
		c.Check(&plan.Scan{Relation: healthy}, snap.Catalog, snap.Status)
		return 2*execute.MaxExclusionWork - budget.Left
	}
	const mostPerRow = 20 // so that the last steps add single rows
	for work := int64(0); work <= execute.MaxExclusionWork; {
		work = grow(rows + max(1, int(execute.MaxExclusionWork-work)/mostPerRow))
		status, _ := x.Snapshot().Status(healthy)
		if (status.Rows == catalog.Unreadable) != (work > execute.MaxExclusionWork) {
			t.Fatalf("%d failed rows take %d units, and give the mark %d", rows, work, status.Rows)
		}
	}
}

func TestClosedPeriodsAndWindowsOutliveAStaleLink(t *testing.T) {
	s := newSource(t, "north", staleSources+
		"; INSERT INTO sales VALUES ('2025-01-01'), ('2025-01-02')")
	r := &reader{abcisim.SingleNode(t, "orgs=(alpha, beta)"), link.MaxRows}
	r.SignAs("alpha")
	r.MustExec(s.server() + "; CREATE TABLE copy (n bigint); " + linkedRates +
		"; CREATE STREAM sales" + linkedSales + `;
		CREATE MATERIALIZED VIEW hourly AS SELECT window_end, count(*)
		FROM TUMBLE(sales, at, INTERVAL '1 hour') GROUP BY window_end EMIT ON WINDOW CLOSE;
		GRANT SELECT ON rates TO PUBLIC`)
	r.sync("alpha.rates", s)
	r.sync("alpha.sales", s)
	r.MustExec(`CALL propose($$CREATE ROLE clearing JOINT (alpha, beta);
		CREATE MATERIALIZED VIEW due AS SELECT id, sum(eur) AS eur FROM alpha.rates GROUP BY 1;
		CALL create_closing_view('bills', source => 'due', period => 'id')$$)`)
	const closePeriod = "CALL propose($$CALL close_period('bills', '%d')$$, role => 'clearing')"
	r.SignAs("beta")
	r.MustExec("CALL vote(1, true); DO $$ BEGIN END $$; " + fmt.Sprintf(closePeriod, 1))
	r.SignAs("alpha")
	r.MustExec("CALL vote(2, true)")
	r.Advance(time.Minute)
	r.Block(nil)
	r.expectStale("!clearing.due !clearing.bills clearing.bills_closed clearing.bills_periods hourly")
	contains(t, r.Query("TABLE clearing.bills_closed"), "1 | 90")
	contains(t, r.Query("SELECT count(*) FROM alpha.hourly"), "1")
	contains(t, r.Exec(fmt.Sprintf(closePeriod, 2), false), "57P03")
}
