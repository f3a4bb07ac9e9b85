package web_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"weir/app/auth"
	"weir/internal/longtest"
	"weir/node/nodetest"
)

// TestProposalsInBrowser follows proposals through each of their ends.
func TestProposalsInBrowser(t *testing.T) {
	longtest.Require(t, "drives a browser")
	n, keys := startJointBills(t)
	c := openConsole(t, n,
		"INSERT INTO weir.sessions SELECT 'd' || n, n FROM generate_series(1, 50) n")
	c.keys = keys
	c.previewsFirst(keyFile(t, keys["weir"], false))
	c.lapses()
	c.closesPeriods()
	c.passesTime()
	c.revokes()
	for _, fault := range c.Faults() {
		t.Error(fault)
	}
}

// priced returns the proposal of a view without a key.
func priced(eur int) string {
	return fmt.Sprintf(`CALL propose($$CREATE OR REPLACE MATERIALIZED VIEW lines AS
		SELECT %d * kwh AS eur FROM weir.sessions; GRANT SELECT ON lines TO PUBLIC$$,
		role => 'clearing')`, eur)
}

func (c *console) previewsFirst(key string) {
	c.as("weir", priced(1000))
	c.as("beta", "CALL vote(3, true)")
	c.open("ask", 1280, 800)
	c.enter(priced(-1))
	c.press("Preview what the script")
	c.Shows("These are 20 of the 104 rows.")
	c.has("td del", "000")
	c.press("Show all")
	c.Until(`document.querySelectorAll("[aria-label^=Changed] tbody tr").length === 104`)
	c.Choose(".keyfile input", key)
	c.press("Sign and run")
	c.tabTo("proposal 4")
	c.has("h1", "Proposal 4")
	c.has("nav .badge", "1 open for votes")
}

func (c *console) lapses() {
	c.as("beta", priced(5))
	c.has("nav .badge", "2 open for votes")
	c.Shows("Approve as weir")
	c.as("weir", "CALL vote(5, true)")
	c.has("h1", "lapsed")
	c.Shows("Proposal 4 has lapsed:", "Propose it again.")
	c.Until(`!document.querySelector(".badge, .effects, .signing button.main")`)
	c.shoot("lapsed")

	// The SQL of a change is shown even to one who may not read its input.
	c.as("beta", "CREATE TABLE beta.secret (n int)")
	c.as("beta", "GRANT SELECT ON beta.secret TO clearing")
	c.as("beta", `CALL propose($$CREATE MATERIALIZED VIEW hidden AS SELECT sum(n) FROM beta.secret$$,
		role => 'clearing')`)
	c.open("changes/6", 390, 800)
	c.has(".diff ins", "beta.secret")
	c.press("Vote against")
	c.Shows("That can end it for good.")
	c.press("Yes, sign")
	c.has("tr", "weiris against")
}

func (c *console) closesPeriods() {
	for i, script := range []string{
		`$$CREATE MATERIALIZED VIEW due AS SELECT 1 AS month, driver, sum(kwh) AS eur
			FROM weir.sessions GROUP BY 1, 2; CALL create_closing_view('invoices', 'due', 'month')$$`,
		`$$CALL close_period('invoices', '1')$$`,
		`$$CALL repeat_every('1 month'); CALL close_period('invoices', '2', empty => true)$$,
			at => now() + interval '1 day'`,
	} {
		c.as("weir", "CALL propose("+script+", role => 'clearing')")
		c.as("beta", fmt.Sprintf("CALL vote(%d, true)", 7+i))
	}
	c.exec("INSERT INTO weir.sessions VALUES ('bob', 1)")
	c.open("data/clearing.invoices", 1280, 800)
	c.has("[aria-label='Closed periods']", "52", "1 open adjustment",
		"weir statement clearing.invoices 1 -o")
	c.shoot("periods")
	c.open("data/clearing.due", 390, 500)
	c.has("h1", "clearing.due")
	c.press("Why?")
	c.Until(`document.querySelector("[aria-label=Inputs]")?.getBoundingClientRect().top < 200`)
	c.fits("html, nav")
	c.shoot("why")
	c.open("changes", 1280, 800)
	c.has(".proposals li:first-child", "approved", "next run", "every 1 month")
	c.shoot("schedules")
	c.open("changes/9", 390, 800)
	c.has(".terms", "and then every 1 month", "Next run")
}

// passesTime schedules three scripts that insert one key, and approves two of them.
func (c *console) passesTime() {
	c.as("weir", "CALL propose('CREATE TABLE once (n bigint PRIMARY KEY)', role => 'clearing')")
	c.as("beta", "CALL vote(10, true)")
	schedule := func(at time.Time, approve bool) error {
		err := c.try("weir", fmt.Sprintf("CALL propose('INSERT INTO once VALUES (%d)', "+
			"role => 'clearing', at => '%s')", at.Unix(), at.Format(time.RFC3339)))
		if err != nil || !approve {
			return err
		}
		id := nodetest.AnswerOrState(c.T, c.conn, "SELECT max(id) FROM weir_proposals")
		return c.try("beta", "CALL vote("+id+", true)")
	}
	for wait := 3 * time.Second; ; wait *= 2 { // the time must not pass before all are in blocks
		at := time.Now().Add(wait)
		if err := errors.Join(schedule(at, false), schedule(at, true), schedule(at, true)); err == nil {
			break
		} else if wait > time.Minute {
			c.T.Fatal(err)
		}
	}
	c.open("changes", 390, 800)
	c.has(".proposals li", "expired", "failed: duplicate key (23505)", "open, with a vote against")
	c.open("changes/11", 390, 800)
	c.has("h1", "expired")
	c.lacks("Approve")
}

// Before protocol version 5, the state of a proposal does not show at once that it has lapsed.
func TestLapseOnOlderProtocolInBrowser(t *testing.T) {
	longtest.Require(t, "drives a browser")
	n, keys := startJointBills(t, func(g *auth.Genesis) { g.ProtocolVersion = 4 })
	c := openConsole(t, n, "SELECT 1")
	c.keys = keys
	for i, eur := range []int{1, 2, 3} {
		if c.as("weir", priced(eur)); eur != 2 {
			c.as("beta", fmt.Sprintf("CALL vote(%d, true)", 3+i))
		}
	}
	c.open("changes", 1280, 800)
	c.has(".proposals li", "lapsed")
	c.open("changes/4", 1280, 800)
	c.has("h1", "lapsed")
	c.lacks("Your vote")
}

func (c *console) revokes() {
	c.as("beta", "CREATE MATERIALIZED VIEW beta.seen AS SELECT count(*) FROM weir.sessions")
	c.exec("REVOKE SELECT ON weir.sessions FROM beta")
	why := []string{"permission denied for sessions", `Its owner, "weir", can GRANT SELECT`}
	c.open("graph", 1280, 800)
	c.has(".problems", why...)
	c.Run(`(() => { const find = document.querySelector("[type=search]");
		find.value = "secret"; find.dispatchEvent(new Event("input")); })()`)
	c.Until(`document.querySelectorAll(".box").length === 1`)
	c.has(".problems", why...)
	c.shoot("revoked")
	c.Run(`location.hash = "#/data/beta.seen"`)
	c.has("[aria-label=State]", why...)
	c.lacks("RESUME")
	c.Run("history.back()")
	c.Until(`document.querySelector("[type=search]")?.value === "secret"`)
}
