package execute_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/execute"
	"weir/client/statement"
	"weir/protocol"
	"weir/stream/batch"
	"weir/testnet/abcisim"
)

// A closing view of version 4 works as before, until create_closing_view completes it.
func TestClosingViewOfVersion4(t *testing.T) {
	x := abcisim.NewScript(t, "version=4 orgs=(alpha, beta)", "backfill_rows=1")
	script := func(text string) string { return "CALL propose($$" + text + "$$, role => 'j')" }
	vote := func(proposal int) {
		x.SignAs("beta")
		x.MustExec(fmt.Sprintf("CALL vote(%d, true)", proposal))
		x.SignAs("alpha")
	}
	x.SignAs("alpha")
	x.MustExec(`CALL propose($$CREATE ROLE j JOINT (alpha, beta) WITH (approvals = 1);
		CREATE TABLE due (month int PRIMARY KEY, eur int);
		INSERT INTO due VALUES (1, 10), (2, 20), (3, 30);
		CALL create_closing_view('bills', 'due', 'month');
		GRANT SELECT ON bills_closed, bills_periods, bills_adjustments TO PUBLIC$$)`)
	vote(1)
	x.MustExec(script("CALL close_period('bills', '1'); UPDATE due SET eur = 11 WHERE month = 1"))
	x.MustExec("CALL propose($$CALL close_period('bills', '2')$$, 'j', now() + interval '1 day')")

	x.MustExec(fmt.Sprintf("CALL propose($$CALL upgrade(5, %d, '%s')$$)", x.Height()+12,
		protocol.UpgradeName("", 5)))
	vote(4)
	for _, org := range []string{"alpha", "beta"} {
		x.Command("exec gateway as="+org, "CALL supports(5)")
	}
	x.Command("blocks n=12", "")
	x.Command("blocks wait=90000 n=2", "")
	x.SignAs("alpha")
	expectText(t, x.Query("SELECT array_agg(eur ORDER BY month) FROM j.bills_closed"), "{10,20}")
	contains(t, x.Exec(script("CALL close_period('bills', '4')"), false), "55000")
	x.MustExec("CALL propose($$CALL repeat_every('1 year'); " +
		"CALL close_period('bills', '5', true)$$, 'j', now() + interval '1 hour')")
	x.Command("blocks wait=4000", "")
	expectText(t, x.Query("SELECT array_agg(month ORDER BY month) FROM j.bills_periods"), "{1,2,5}")

	// The old query of the adjustments is in effect until its replacement has caught up.
	const amounts = "SELECT (SELECT sum(eur) FROM j.bills_settled), sum(eur) FROM j.bills_adjustments"
	contains(t, x.Exec(script("CALL create_closing_view('bills', 'due', 'month'); "+
		"CALL close_period('bills', '3'); GRANT SELECT ON bills_settled TO PUBLIC"), false), "stay open")
	for range 20 {
		expectText(t, x.Query(amounts), "NULL | 1")
		x.Command("blocks", "")
	}
	contains(t, x.Exec(script("UPDATE bills_closed SET eur = 0"), false), "42809")
	x.MustExec(script("CALL close_period('bills', '4', true)"))
	expectText(t, x.Query("SELECT *, (SELECT count(*) FROM j.bills_adjustments) FROM j.bills_settled"),
		"0 | 1 | 1 | 4 | 0")
}

// The work of a statement does not depend on the rows of other parties or periods.
func TestStatementReadsOnlyItsOwnRows(t *testing.T) {
	for name, policy := range map[string]string{
		"either column": "current_subject() IN (payer, payee)",
		"both columns":  "payee = 'x' AND payer = current_subject()",
		"expression":    "id = length(current_subject()) - 1",
		"subquery":      "payer IN (SELECT payer FROM agents WHERE agent = current_subject())",
		"with agents": "payer IN (SELECT current_subject() UNION ALL " +
			"SELECT payer FROM agents WHERE agent = 'alpha/8')",
	} {
		t.Run(name, func(t *testing.T) {
			a := newAsker(t, `CREATE ROLE customers; CALL propose($$
				CREATE ROLE j JOINT (alpha, beta) WITH (approvals = 1);
				CREATE TABLE agents AS SELECT 'alpha/7' AS agent, 'alpha/6' AS payer;
				CREATE TABLE due (month int, id int, payer text, payee text, eur int,
					PRIMARY KEY (month, id));
				INSERT INTO due SELECT m, i, 'alpha/' || i, 'x', 1
					FROM generate_series(1, 2) m, generate_series(1, 3000) i;
				ALTER TABLE due ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON due USING (`+policy+`);
				CALL create_closing_view('bills', 'due', 'month');
				GRANT SELECT ON agents, bills_closed, bills_settled, bills_rules, bills_periods
					TO PUBLIC$$)`, "backfill_rows=100000")
			a.SignAs("beta")
			a.MustExec("CALL vote(1, true)")
			for _, script := range []string{
				"CALL close_period('bills', '1')", "UPDATE due SET eur = 3", "CALL close_period('bills', '2')",
			} {
				a.Command("blocks n=3", "")
				a.MustExec("CALL propose($$" + script + "$$, role => 'j')")
			}
			a.role, a.subject, a.work = "customers", "alpha/7", 12_000
			r := statement.Request{
				Schema: "j", View: "bills", Column: "month", Period: "2", Amounts: []string{"eur"},
			}
			contains(t, rowsOf(a.document(a.request(r.SQL()))), `{"eur":5}`)
		})
	}
}

// A closing searches only the newest rows of a stream for the senders of its failed rows.
func TestSearchForSendersIsBounded(t *testing.T) {
	a := newAsker(t, `CREATE STREAM ticks (month int, kind text, n text);
		GRANT SELECT, INSERT ON ticks TO PUBLIC;
		CALL propose($$CREATE ROLE j JOINT (alpha, beta) WITH (approvals = 1);
			CREATE MATERIALIZED VIEW kept AS SELECT month, n FROM alpha.ticks WHERE kind = 'kept';
			CREATE MATERIALIZED VIEW due AS SELECT month, sum(n) AS n FROM (SELECT month, n::int FROM kept
				UNION ALL SELECT month, n::int FROM alpha.ticks WHERE month < 3) u GROUP BY 1;
			CALL create_closing_view('bills', 'due', 'month')$$)`)
	a.SignAs("beta")
	a.MustExec("CALL vote(1, true)")
	send := func(rows string) { a.MustExec("INSERT INTO alpha.ticks " + rows) }
	send("VALUES (1, '', 'old')")
	const pads, padWork = 5, 3 // columns that are added below, and the work of reading each
	for range execute.MaxSenderWork/(pads*padWork)/4096 + 1 {
		send("SELECT 9, '', '1' FROM generate_series(1, 4096)")
	}
	// The failed row of month 3 lacks the kind, so that an older row may be the one that has failed.
	send("VALUES (2, '', 'new'), (3, 'kept', 'new')")
	a.SignAs("alpha")
	for i := range pads {
		a.MustExec(fmt.Sprintf("CALL propose($$ALTER STREAM alpha.ticks ADD p%d text "+
			"DEFAULT '%s'$$, 'j')", i, strings.Repeat("x", padWork*batch.UnitBytes)))
	}
	for month := 1; month <= 3; month++ {
		a.MustExec(fmt.Sprintf("CALL propose($$CALL close_period('bills', '%d', deadline => '0')$$, 'j')",
			month))
	}
	expectText(t, a.Query("SELECT string_agg(concat(producers, traced), ' ' ORDER BY month) "+
		"FROM j.bills_failed"), "{alpha}f {beta}t {alpha}f")
}
