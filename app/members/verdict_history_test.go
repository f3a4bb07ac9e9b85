package members_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/client/verify"
	"weir/protocol"
	"weir/testnet/abcisim"
)

// jointHistory is a network on which alpha and beta agree on all scripts of clearing.
type jointHistory struct{ *abcisim.Script }

func newJointHistory(t *testing.T, version int, script string) jointHistory {
	h := jointHistory{abcisim.NewScript(t, fmt.Sprint("orgs=(alpha, beta) version=", version))}
	h.SignAs("alpha")
	h.MustExec(`CREATE TABLE sessions (month date PRIMARY KEY, kwh int);
		INSERT INTO sessions VALUES ('2027-01-01', 10);
		CREATE TABLE guesses (LIKE sessions INCLUDING ALL)`)
	h.pass("$$CREATE ROLE clearing JOINT (alpha, beta); " +
		"GRANT SELECT ON alpha.sessions, alpha.guesses TO clearing; " + script + "$$")
	return h
}

func (h jointHistory) pass(arguments string) {
	h.SignAs("alpha")
	h.MustExec("CALL propose(" + arguments + ")")
	h.SignAs("beta")
	h.MustExec(fmt.Sprintf("CALL vote(%d, true)", h.StoredRows("weir_proposals")))
	for range 3 {
		h.Block(nil)
	}
}

func (h jointHistory) agree(scripts ...string) {
	for _, script := range scripts {
		h.pass("$$" + script + "$$, role => 'clearing'")
	}
}

func (h jointHistory) upgrade() {
	h.pass(fmt.Sprintf("$$CALL upgrade(5, %d, '%s')$$", h.Height()+12, protocol.UpgradeName("", 5)))
	for _, org := range []string{"alpha", "beta"} {
		h.Command("exec gateway as="+org, "CALL supports(5)")
	}
	for range 12 {
		h.Block(nil)
	}
	if got := h.Snapshot().Rules().Version(); got != 5 {
		h.T().Fatalf("the network has version %d", got)
	}
}

func (h jointHistory) hash(relation string) string {
	h.T().Helper()
	h.SignAs("alpha")
	v, err := h.Verdict("TABLE clearing."+relation, verify.Demand{})
	if err != nil {
		h.T().Fatal(err)
	}
	return v.Rules.Hash
}

// expect checks that the rules of a relation meet both kinds of demand, or are unknown.
func (h jointHistory) expect(relation string, known bool) {
	h.T().Helper()
	for _, demand := range []verify.Demand{
		{ApprovedBy: []string{"beta"}}, {Hashes: []string{h.hash(relation)}},
	} {
		_, err := h.Verdict("TABLE clearing."+relation, demand)
		if known && err != nil || !known && !strings.Contains(fmt.Sprint(err), "it is not known") {
			h.T().Errorf("%s, %v: %v", relation, demand, err)
		}
	}
}

func dueView(clause, amount, table string) string {
	return fmt.Sprintf("CREATE OR REPLACE MATERIALIZED VIEW due %s AS SELECT month, sum(%s) AS eur "+
		"FROM alpha.%s GROUP BY month", clause, amount, table)
}

const (
	fromFebruary = "FROM WINDOW month = '2027-02-01'"
	createBills  = "; CALL create_closing_view('bills', 'due', 'month')"
	closeJanuary = "CALL close_period('bills', '2027-01-01')"
)

func TestHashCoversFormulasOfGeneratedColumns(t *testing.T) {
	const price = "CREATE OR REPLACE FUNCTION price(n int) RETURNS int IMMUTABLE RETURN %d * n"
	h := newJointHistory(t, 4, fmt.Sprintf(price, 2)+
		"; CREATE TABLE fees (n int, eur int GENERATED ALWAYS AS (price(n)) STORED)")
	pinned := h.hash("fees")
	if h.upgrade(); h.hash("fees") != pinned {
		t.Error("the upgrade has changed the hash")
	}
	h.agree(fmt.Sprintf(price, 999), "INSERT INTO fees VALUES (1)", fmt.Sprintf(price, 2))
	if h.expect("fees", true); h.hash("fees") == pinned {
		t.Error("the hash omits the formula that has computed a row")
	}
}

// A script changes the columns of an input, but does not thereby make it a joint table.
func TestRulesSurviveTheOwnerOfAnInput(t *testing.T) {
	x := newLapseRun(t)
	x.as("gamma", "CREATE TABLE meter (kwh int); GRANT SELECT ON meter TO PUBLIC")
	x.finish(x.propose("CREATE MATERIALIZED VIEW used AS SELECT sum(kwh) FROM gamma.meter", false),
		false)
	x.as("alpha", "CALL propose('ALTER TABLE gamma.meter ADD note text', role => 'j')")
	x.as("gamma", "CALL vote(3, true)")
	x.SignAs("beta")
	v, err := x.Verdict("TABLE j.used", verify.Demand{})
	if err != nil {
		t.Fatal(err)
	}
	x.as("alpha", "CALL propose('DROP ROLE gamma')")
	x.as("beta", "CALL vote(4, true)")
	demand := verify.Demand{Hashes: []string{v.Rules.Hash}, ApprovedBy: []string{"beta"}}
	if v, err = x.Verdict("TABLE j.used", demand); err != nil || !v.Rules.Objects[0].Network {
		t.Errorf("%+v: %v", v, err)
	}
}

func TestHashCoversWhatOnlyEarlierFormulasUse(t *testing.T) {
	hashes := map[string]bool{}
	for _, factor := range []string{"3", "999"} {
		h := newJointHistory(t, 5, "CREATE FUNCTION price(n int) RETURNS int LANGUAGE plpgsql IMMUTABLE "+
			"AS 'BEGIN RETURN n * "+factor+"; END'; "+dueView("", "price(kwh)", "sessions")+createBills)
		h.agree(closeJanuary, dueView("", "kwh", "guesses"))
		first := h.hash("bills_closed")
		hashes[first] = true
		// None of this changes what has computed the closed rows.
		h.agree("CREATE OR REPLACE FUNCTION price(n int) RETURNS int LANGUAGE sql RETURN 0",
			"DROP FUNCTION price", "ALTER MATERIALIZED VIEW bills RENAME TO invoices",
			"ALTER MATERIALIZED VIEW invoices RENAME TO bills")
		h.SignAs("alpha")
		h.MustExec("ALTER TABLE sessions ADD note text; DROP TABLE sessions")
		if h.expect("bills_closed", true); h.hash("bills_closed") != first {
			t.Error("the hash has changed")
		}
	}
	if len(hashes) != 2 {
		t.Error("two prices have the same hash")
	}
}

func TestHistoryThatVersion4LacksMeetsNoDemand(t *testing.T) {
	const dropViews = "DROP MATERIALIZED VIEW bills, bills_adjustments"
	for _, c := range []struct {
		name, script, relation string
	}{
		{"earlier window", dueView(fromFebruary, "2 * kwh", "sessions"), "due"},
		{"earlier source", dueView("", "kwh", "guesses"), "bills"},
		{"dropped view", dropViews, "bills_closed"},
		{"renamed table", "ALTER TABLE bills_closed RENAME TO archive", "archive"},
		{
			"other view of the name",
			dropViews + "; CREATE MATERIALIZED VIEW bills AS TABLE bills_closed", "bills",
		},
	} {
		for _, upgradeFirst := range []bool{false, true} {
			t.Run(fmt.Sprint(c.name, upgradeFirst), func(t *testing.T) {
				h := newJointHistory(t, 4, dueView("", "kwh", "sessions")+createBills+
					"; CREATE TABLE tickets_closed (n int)")
				h.agree(closeJanuary)
				if h.expect("bills", true); upgradeFirst {
					h.upgrade()
				}
				if h.agree(c.script); !upgradeFirst {
					h.expect(c.relation, false)
					h.upgrade()
				}
				h.expect(c.relation, upgradeFirst)
				h.expect("tickets_closed", true)
			})
		}
	}
}

// A statement takes its rules from what the closing has recorded.
func TestClosingRecordsAnUnknownHistory(t *testing.T) {
	h := newJointHistory(t, 4, dueView("", "kwh", "sessions"))
	h.agree(dueView(fromFebruary, "2 * kwh", "sessions"))
	h.upgrade()
	h.agree(createBills[1:], closeJanuary)
	got := h.Query("SELECT kind, name FROM clearing.bills_rules WHERE kind LIKE 'unknown%'")
	if !strings.Contains(got, "unknown history of | due") {
		t.Error(got)
	}
}
