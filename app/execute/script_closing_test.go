package execute_test

import (
	"fmt"
	"testing"

	"weir/protocol"
	"weir/testnet/abcisim"
)

// A closing view of version 4 works as before, until create_closing_view completes it.
func TestClosingViewOfVersion4(t *testing.T) {
	x := abcisim.NewScript(t, "version=4 orgs=(alpha, beta)")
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
		GRANT SELECT ON bills_closed, bills_adjustments TO PUBLIC$$)`)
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

	x.MustExec(script("CALL create_closing_view('bills', 'due', 'month'); " +
		"CALL close_period('bills', '3'); GRANT SELECT ON bills_settled TO PUBLIC"))
	contains(t, x.Exec(script("UPDATE bills_closed SET eur = 0"), false), "42809")
	x.Command("blocks n=10", "")
	expectText(t, x.Query("SELECT *, (SELECT count(*) FROM j.bills_adjustments) FROM j.bills_settled"),
		"0 | 1 | 1 | 3 | 0")
}
