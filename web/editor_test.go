package web_test

import (
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"weir/client"
	"weir/internal/longtest"
	"weir/node/authn"
)

const editorSchema = `CREATE TABLE weir.stock (id int PRIMARY KEY, note text);
CREATE STREAM weir.readings (kwh int) WITH (corrections = true);
CREATE STREAM weir.clicks (at timestamptz, WATERMARK FOR at AS at - INTERVAL '1 minute');
INSERT INTO weir.clicks VALUES ('2026-01-05 08:31Z');
CREATE TABLE weir."Umsätze" (at date, n numeric);
INSERT INTO weir."Umsätze" VALUES (NULL, 1), ('2027-01-01', 2)`

// TestEditorInBrowser runs what weir sql can run. Its parts share a node and a browser.
func TestEditorInBrowser(t *testing.T) {
	longtest.Require(t, "drives a browser")
	n, keys := startJointBills(t)
	c := openConsole(t, n, editorSchema)
	c.keys = keys
	c.open("ask", 390, 700)
	c.keyboard(keyFile(t, keys["weir"], false))
	c.results()
	c.parts()
	c.failures()
	c.removedRows()
	c.values()
	c.copies()

	token, _, err := authn.CreateToken(n.Home, authn.Token{Role: "weir"})
	if err != nil {
		t.Fatal(err)
	}
	c.revokedKey(token, keyFile(t, keys["weir"], false))
	for _, fault := range c.Faults() {
		t.Error(fault)
	}
}

// sign runs a write that asks first, or one that does not.
func (c *console) sign(sql string, asks bool) {
	c.T.Helper()
	c.enter(sql)
	c.press("Sign and run")
	if asks {
		c.press("Yes, sign")
	}
}

// key presses a key. Modifier 2 is Control.
func (c *console) key(name string, modifiers int) {
	c.T.Helper()
	event := map[string]any{"type": "keyDown", "key": name, "modifiers": modifiers}
	if code, ok := map[string]int{"Tab": 9, "Enter": 13}[name]; ok {
		event["windowsVirtualKeyCode"], event["text"] = code, string(rune(code))
	}
	c.Ask("Input.dispatchKeyEvent", event, nil)
	event["type"] = "keyUp"
	c.Ask("Input.dispatchKeyEvent", event, nil)
}

// tabTo presses Tab until the element whose text begins with title has the focus, and then Enter.
func (c *console) tabTo(title string) {
	c.T.Helper()
	c.has("a, button", title)
	for range 60 {
		if c.Run(fmt.Sprintf(`document.activeElement.matches("a, button") &&
			document.activeElement.textContent.trim().startsWith(%q)`, title)) == true {
			c.key("Enter", 0)
			return
		}
		c.key("Tab", 0)
	}
	c.T.Fatalf("the keyboard does not reach %q", title)
}

// keyboard browses, queries and writes without a pointer.
func (c *console) keyboard(key string) {
	c.has("button.main", "Run")
	c.key("2", 0)
	c.tabTo("weir.stock")
	c.Shows("There are no rows.")
	c.key("/", 0)
	c.Until(`document.activeElement.matches("textarea")`)
	c.Run("document.activeElement.select()")
	c.Ask("Input.insertText", map[string]any{"text": "DELETE FROM stock WHERE id = 0"}, nil)
	c.key("Enter", 2)
	c.Shows("serves the page")
	// On a phone, the page moves to the outcome.
	c.Until(`document.querySelector("[aria-label=Transaction]").getBoundingClientRect().top < 300`)
	c.Choose(".keyfile input", key)
	c.tabTo("Sign and run")
	c.Until(`document.activeElement.textContent === "Cancel"`)
	c.tabTo("Yes, sign")
	c.Shows("DELETE: 0 rows.")
}

func (c *console) results() {
	c.sign(`INSERT INTO stock VALUES (1, 'a'), (2, 'b'); CREATE FUNCTION twice(n int) RETURNS int
		BEGIN ATOMIC SELECT CASE WHEN n > 0 THEN 2 * n END; END;
		CREATE PROCEDURE restock(n int, OUT total int) LANGUAGE plpgsql AS $$ BEGIN
		IF n < 0 THEN RAISE 'too few' USING DETAIL = 'It needs more.'; END IF;
		total := twice(n); END $$`, false)
	c.Shows("3 statements", "INSERT: 2 rows.")
	c.sign("UPDATE stock SET note = note || '!' RETURNING *", true)
	c.has(".signing td", "a!", "b!")
	c.shoot("returning")
	c.sign("CALL restock(21, NULL)", true)
	c.has(".signing table", "total42")
	c.sign(`INSERT INTO weir.Readings VALUES (7), (8), (length('$$')) -- a stream`, false)
	c.Shows("Committed in block")
}

// parts runs a script of writes and queries.
func (c *console) parts() {
	c.enter(`SELECT 40 + count(*) FROM stock; INSERT INTO stock VALUES (5);
		INSERT INTO stock VALUES (6); SELECT 50 + count(*) FROM stock`)
	c.has("td", "42")
	c.press("2. INSERT")
	c.Shows("2 statements")
	c.press("Sign and run")
	c.Shows("Committed in block")
	c.press("3. SELECT")
	c.has("td", "54")
	c.shoot("parts")
	c.enter("BEGIN; DELETE FROM stock; TABLE stock; ROLLBACK")
	c.Shows("cannot run a query inside a transaction")
}

func (c *console) failures() {
	c.sign("CALL restock(-1, NULL)", true)
	c.has(".signing [role=alert]", "Too few.", "It needs more.", "at RAISE")
	c.sign("INSERT INTO stock VALUES (3); INSERT INTO stock VALUES (1); INSERT INTO stock VALUES (4)",
		false)
	c.has(".signing [role=alert]", "Key (id)=(1) already exists.", "Statement 2 has failed")
	c.has(".signing mark", "INSERT INTO stock VALUES (1)")
	c.shoot("failed-statement")
}

// removedRows follows a stream from which rows are retracted and erased, and proves it twice.
func (c *console) removedRows() {
	c.open("data/weir.readings", 1280, 800)
	c.has("h1", "a stream of 3 rows")
	c.press("Prove it")
	c.Choose(".choose input", c.genesisFile)
	const proven = `document.querySelectorAll(".proven tbody tr").length === `
	const shown = `document.querySelectorAll("table[aria-label=Rows] tbody tr").length === `
	c.Until(proven + "3")
	c.exec("DELETE FROM weir.readings WHERE kwh = 7")
	c.has("h1", "a stream of 2 rows")
	c.Until(shown + "2")

	c.away.Store(true)
	c.press("Prove it")
	c.has("[aria-label=Proof]", "This node is not responding.")
	c.away.Store(false)
	c.press("Try again")
	c.Until(proven + "2")

	c.exec("ERASE FROM weir.readings WHERE weir_offset BETWEEN 0 AND 2")
	c.has("h1", "0 rows")
	c.Shows("There are no rows.")
}

func (c *console) values() {
	c.open("data/"+url.PathEscape(`weir."Umsätze"`), 390, 700)
	c.has("table[aria-label=Rows] tbody tr:first-child", "2027-01-01")
	c.press("Prove it")
	c.has(".objects", `weir."Umsätze"`)
	c.open("data/weir.clicks", 390, 700)
	c.has(".figure .value", " UTC")
	c.open("ask", 390, 700)
	// A Persian word has a non-joiner, and the emoji have joiners. One of them is cut.
	const word, family = "می\u200cروم", "👩\u200d👩\u200d👧"
	c.enter(fmt.Sprintf("SELECT '%s', '%s', repeat('x', 158) || '%[2]s'", word, family))
	c.has("td", word, family, "xx… ")
	c.lacks("U+")
	c.enter(`SELECT qty, count(*), max(at)
		FROM (VALUES (5, now()), (5, now()), (70, now())) v (qty, at) GROUP BY 1`)
	c.has(".bars li", "52", "701")
	c.enter("SELECT k, sum(n) FROM (VALUES ('a', 1e59), ('b', 2)) v (k, n) GROUP BY 1")
	c.has(".bars li", "100,000,000")
	c.fits("html")
	c.shoot("wide-bars")
}

// copies checks that the clipboard and the file get all rows, and no formula.
func (c *console) copies() {
	dir := c.T.TempDir()
	c.Ask("Page.setDownloadBehavior", map[string]any{"behavior": "allow", "downloadPath": dir}, nil)
	c.Run(`navigator.clipboard.writeText = async (text) => { globalThis.copied = text; }; 0`)
	c.enter("SELECT '=' || n AS t FROM generate_series(1, 843) n")
	c.Shows("843 rows")
	c.press("Copy all rows")
	c.Shows("Copied.")
	copied := c.Run("copied").(string)
	if strings.Count(copied, "\r\n") != 844 || !strings.HasSuffix(copied, "\"'=843\"\r\n") {
		c.T.Errorf("it has copied %q", copied)
	}
	c.press("Download CSV")
	c.await("the file is complete", func() bool {
		file, _ := os.ReadFile(filepath.Join(dir, "result.csv"))
		return string(file) == "\ufeff"+copied
	})
}

// revokedKey checks that the refusal of a key does not end the session of a token.
func (c *console) revokedKey(token, admin string) {
	spare, err := client.GenerateKey("spare")
	if err != nil {
		c.T.Fatal(err)
	}
	c.Run(fmt.Sprintf(`import("/console/lib/node.js").then((node) => node.enter(%q))`, token))
	c.reload()
	c.Shows("Signed in with a token.")
	c.enter(fmt.Sprintf("CALL add_key('alice', '%s')", spare.Public()))
	c.Choose(".keyfile input", admin)
	c.press("Sign and run")
	c.press("Yes, sign")
	c.Shows("Committed in block")
	c.press("Forget it")
	c.enter("INSERT INTO weir.stock VALUES (9)")
	c.Choose(".keyfile input", keyFile(c.T, spare, false))
	c.Shows("signs as alice")
	c.as("weir", fmt.Sprintf("CALL drop_key('alice', '%s')", spare.Public()))
	c.press("Sign and run")
	c.has(".signing [role=alert]", "key")
	c.Shows("Signed in with a token.")
}
