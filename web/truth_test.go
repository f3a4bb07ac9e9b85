package web_test

import (
	"fmt"
	"net/url"
	"testing"

	"weir/internal/longtest"
)

// lacks waits until the page does not contain a text.
func (c *console) lacks(text string) {
	c.T.Helper()
	c.Until(fmt.Sprintf("!document.body.innerText.includes(%q)", text))
}

// reload loads the page again, and waits until the old one has gone.
func (c *console) reload() {
	c.T.Helper()
	c.Run("globalThis.old = true")
	c.Ask("Page.reload", nil, nil)
	c.Until("!globalThis.old")
}

// totals checks that the wall adds a column only if the views below allow it.
func (c *console) totals() {
	c.exec(`CREATE MATERIALIZED VIEW shop.hourly AS SELECT extract(hour FROM at) AS hour,
		count(DISTINCT product) AS products, count(*) AS orders FROM shop.orders GROUP BY 1`)
	c.exec("CREATE MATERIALIZED VIEW shop.above AS SELECT * FROM shop.hourly")
	c.open("wall/shop.above?trust="+c.genesisHash, 1280, 720)
	c.has(".verified .totals button:only-child", "sum of orders8")
	c.has(".ranking h2", "orders by hour")
	c.shoot("wall-totals")
}

// verdicts checks that Ask says "Verified" only beside an accepted proof.
func (c *console) verdicts() {
	const sql = "SELECT product FROM shop.products WHERE product = 'kettle'"
	c.open("ask", 1280, 800)
	c.enter(sql)
	c.has("td", "kettle")
	c.forge.Store(true)
	c.press("Prove it")
	c.Choose(".choose input", c.genesisFile)
	c.Shows("failed verification", "has not been verified")
	c.lacks("Verified on this machine")
	c.forge.Store(false)
	c.enter(sql)
	c.Shows("Prove it")
	c.press("Prove it")
	c.Shows("Proven.", "Verified on this machine")

	c.enter("SELECT '{שלום,-45}' AS list, -45 AS n, ' a  b' AS spaced")
	c.has("td bdi", "שלום")
	c.has("td .spaced", " a  b")
	c.shoot("ask-values")
	c.Run("history.back()")
	typed := fmt.Sprintf(`document.querySelector("textarea")?.value === %q`, sql)
	c.Until(typed)
	c.reload()
	c.Until(typed)
}

// present checks that a page follows its relation, or says that it does not.
func (c *console) present() {
	c.exec("CREATE VIEW ratio AS SELECT item, 1000 / units AS per_unit FROM stock")
	c.open("data/stock", 390, 800)
	c.has("td", "item 1")
	c.exec("ALTER TABLE stock ADD shelf text DEFAULT 'top shelf'")
	c.has("td", "top shelf")
	c.open("data/ratio", 390, 800)
	c.has("td", "1000")
	c.exec("UPDATE stock SET units = 0 WHERE units = 1")
	c.Shows("Division by zero")
	c.Until(`!document.querySelector("table[aria-label=Rows]")`)
	c.open("network", 390, 800)
	c.Shows("serves this page")
	c.away.Store(true)
	c.Shows("This node is not responding.")
	c.lacks("signs, serves")
	c.shoot("away")
	c.away.Store(false)
	c.Shows("signs, serves this page")
}

func TestWriteAppliesOnceInBrowser(t *testing.T) {
	longtest.Require(t, "drives a browser")
	n, keys := startJointBills(t)
	c := openConsole(t, n, "CREATE TABLE weir.notes (t text)")
	c.exec(`CREATE PROCEDURE weir.note() LANGUAGE plpgsql AS
		$$BEGIN INSERT INTO weir.notes VALUES ('x'); RAISE NOTICE ''; END$$`)

	// An edit withdraws the offer to sign the earlier text.
	c.open("ask/"+url.PathEscape("DELETE FROM weir.notes"), 390, 800)
	c.press("Run")
	c.Shows("serves the page")
	c.Choose(".keyfile input", keyFile(t, keys["weir"], false))
	c.press("Sign and run")
	c.Shows("It cannot be undone.")
	c.shoot("confirm")
	c.Run(`(() => { const editor = document.querySelector("textarea");
		editor.value += " WHERE false"; editor.dispatchEvent(new Event("input")); })()`)
	c.Until(`!document.querySelector(".signing")`)

	c.loseAll.Store(true)
	c.enter("CALL weir.note()")
	c.press("Sign and run")
	c.press("Yes, sign")
	c.Shows("keeps sending the same transaction")
	c.enter("INSERT INTO weir.notes VALUES ('y')")
	c.Shows("Another transaction has to be decided first.")
	c.lacks("Sign and run")
	c.reload()
	c.has(".outstanding", "CALL weir.note()", "keeps sending")
	c.shoot("pending")
	c.loseAll.Store(false)
	c.has(".outstanding", "Committed in block")
	c.press("Dismiss")
	c.enter("SELECT string_agg(t, '') || '.' FROM weir.notes")
	c.Until(`document.querySelector("td")?.textContent === "x."`)
	for _, fault := range c.Faults() {
		t.Error(fault)
	}
}
