package web_test

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"
	"filippo.io/age/armor"

	"weir/client"
	"weir/internal/longtest"
)

// The sequence is here because a relation without columns must not keep the console from loading.
const chain = `CREATE SEQUENCE weir.numbers;
CREATE MATERIALIZED VIEW weir.total AS SELECT sum(kwh) AS kwh FROM weir.sessions;
CREATE MATERIALIZED VIEW weir.doubled AS SELECT 2 * kwh AS kwh FROM weir.total;
CREATE TABLE weir."<img src=x>" (n int);
INSERT INTO weir.sessions VALUES ('bob', 1);
ALTER MATERIALIZED VIEW weir.total SUSPEND`

const raise = `CALL propose($$CREATE OR REPLACE MATERIALIZED VIEW bills AS -- ä; <img src=x>
  SELECT driver, sum(4 * kwh) AS eur FROM weir.sessions WHERE driver <> '<img src=x>' GROUP BY 1$$,
  role => 'clearing')`

const fees = `CALL propose($$CREATE MATERIALIZED VIEW fees AS
  SELECT driver || '<img src=x>' AS driver, sum(kwh) AS eur FROM weir.sessions GROUP BY 1;
GRANT SELECT ON fees TO PUBLIC$$, role => 'clearing')`

const passphrase = "pässword"

// keyFile writes the file of a key. It encrypts as weir keys does, but with a cheaper work factor.
func keyFile(t *testing.T, key *client.Key, encrypted bool) string {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	home := t.TempDir()
	check(client.HomeKeys(home).Save(key))
	name := filepath.Join(home, "keys", key.Name+".json")
	if !encrypted {
		return name
	}
	plain, err := os.ReadFile(name)
	check(err)
	to, err := age.NewScryptRecipient(passphrase)
	check(err)
	to.SetWorkFactor(8)
	var text strings.Builder
	armored := armor.NewWriter(&text)
	w, err := age.Encrypt(armored, to)
	check(err)
	_, err = w.Write(plain)
	check(err)
	for _, c := range []io.Closer{w, armored} {
		check(c.Close())
	}
	file, err := json.Marshal(map[string]any{
		"type": "ed25519", "public": key.Public(), "encrypted": text.String(),
	})
	check(err)
	check(os.WriteFile(name, file, 0o600))
	return name
}

// press clicks the button whose text begins with title.
func (c *console) press(title string) {
	c.T.Helper()
	c.Until(fmt.Sprintf(`[...document.querySelectorAll("button:enabled")]
		.some((b) => b.textContent.trim().startsWith(%q) && (b.click(), true))`, title))
}

// enter types a script into the editor, and runs it.
func (c *console) enter(sql string) {
	c.T.Helper()
	c.has("button.main", "Run")
	c.Run(fmt.Sprintf(`(() => { const editor = document.querySelector("textarea");
		editor.value = %q; editor.dispatchEvent(new Event("input")); })()`, sql))
	c.press("Run")
}

// One organisation proposes a change in the editor, and the other one approves it on its page.
func TestChangeIsProposedAndApprovedInBrowser(t *testing.T) {
	longtest.Require(t, "drives a browser")
	n, keys := startJointBills(t)
	c := openConsole(t, n, chain)
	c.graph()
	c.writes(keyFile(t, keys["weir"], false))
	c.approves(keyFile(t, keys["beta"], true))
	c.previews()
	if c.Run("document.images.length") != 0.0 {
		t.Error("a text has become markup")
	}
	if c.Run("localStorage.length + sessionStorage.length") != 0.0 {
		t.Error("the page has stored something")
	}
	for _, fault := range c.Faults() {
		t.Error(fault)
	}
}

func (c *console) graph() {
	c.open("graph", 1280, 800)
	c.has(".problems li:only-child", "weir.total suspended", "It holds up 1 relation.")
	c.has(".box.stop", "weir.total", "weir.doubled")
	c.has(".box:not(.stop)", "view of clearing", "plain view of weir", "<img src=x>")
	c.Until(`document.querySelectorAll(".pipe").length === 4`)
	c.shoot("graph")
	c.open("graph/weir.doubled", 390, 800)
	c.Until(`document.querySelectorAll(".box").length === 3`)
	c.fits("html, nav")

	// The work of a view is hidden from a reader who may not see all of its rows.
	const work = `import("/console/lib/node.js").then((node) => node.relations(true))
		.then((list) => list.relations.filter((r) => r.work > 0).map((r) => r.name).join())`
	if got := c.Run(work); got != "doubled,total" {
		c.T.Errorf("the views with work are %q", got)
	}
}

func (c *console) writes(key string) {
	c.open("ask", 1280, 800)
	c.enter("CREATE TABLE notes (t text); INSERT INTO notes VALUES ('a;b')")
	c.Shows("2 statements", "serves the page")
	c.Choose(".keyfile input", key)
	c.press("Sign and run as weir")
	c.Shows("Committed in block")

	c.enter("INSERT INTO notes VALUES ('once')")
	c.loseReceipt.Store(true)
	c.press("Sign and run")
	c.Shows("Committed")
	c.enter("SELECT string_agg(t, '+' ORDER BY t) || '.' FROM notes")
	c.has("td", "a;b+once.")

	c.enter("DROP MATERIALIZED VIEW clearing.bills")
	c.press("Sign and run")
	c.press("Yes, sign")
	c.has(".signing [role=alert]", "clearing")
	c.enter(raise)
	c.press("Sign and run")
	c.Shows("This is proposal 3.")
	c.press("Forget it")
}

func (c *console) approves(key string) {
	c.open("changes", 390, 800)
	c.has(".proposals li:first-child", "Proposal 3", "waiting for beta")
	c.fits("html")
	c.open("changes/3", 390, 800)
	digest, err := c.conn.Exec(c.T.Context(),
		"SELECT digest FROM weir_scripts WHERE proposal = 3").ReadAll()
	if err != nil {
		c.T.Fatal(err)
	}
	c.has(".offline pre", "weir vote yes 3 --digest "+string(digest[0].Rows[0][0]))
	c.has(".script", "<img src=x>")
	c.has("tr", "weirapproves", "betahas not voted")
	c.fits("html")

	c.Choose(".keyfile input", key)
	for _, try := range [][2]string{{"wrong", "The passphrase is wrong."}, {passphrase, "as beta"}} {
		c.Shows("Passphrase")
		c.Run(fmt.Sprintf(`document.querySelector("[name=passphrase]").value = %q`, try[0]))
		c.press("Decrypt")
		c.Shows(try[1])
	}
	c.shoot("proposal")
	c.press("Approve as beta")
	c.press("Yes, sign as beta")
	c.has("h1", "passed")
	c.has(".diff ins b", "4")

	c.open("data/clearing.bills", 1280, 800)
	c.has(".versions li:first-child", "Replaced", "in proposal 3", "Approved by beta and weir")
	c.has(".versions li:first-child del b", "3")
}

func (c *console) previews() {
	c.open("ask", 390, 800)
	c.enter(fees)
	c.press("Sign and run as beta")
	c.Shows("This is proposal 4.")
	c.open("changes/4", 390, 800)
	c.has(".diff ins", "CREATE MATERIALIZED VIEW clearing.fees")
	c.has(".effects li", "2 inserted", "+4123")
	c.has("td ins", "alice<img src=x>", "4115")
	c.fits("html")
}
