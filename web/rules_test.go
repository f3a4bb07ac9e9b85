package web_test

import (
	"bytes"
	"flag"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"weir/app/auth"
	"weir/client"
	"weir/internal/browser"
	"weir/internal/longtest"
	"weir/node/authn"
	"weir/node/nodetest"
	"weir/protocol"
	"weir/web/verify"
	"weir/web/verify/verifytest"
)

var shots = flag.String("shots", "", "write pictures of the pages into this directory")

const jointBills = `CALL propose($$CREATE ROLE clearing JOINT (weir, beta);
GRANT SELECT ON weir.sessions TO clearing, beta;
CREATE MATERIALIZED VIEW bills AS
  SELECT driver, sum(3 * kwh) AS eur FROM weir.sessions WHERE driver <> '<img src=x>' GROUP BY 1;
ALTER MATERIALIZED VIEW bills ENABLE ROW LEVEL SECURITY, SET (blinded = true);
CREATE POLICY own ON bills USING (driver = current_user);
GRANT SELECT ON bills TO PUBLIC$$)`

// startJointBills starts a network in which weir and beta own the bills of the driver alice.
// It also returns their admin keys.
func startJointBills(t *testing.T, found ...func(*auth.Genesis)) (
	*nodetest.Network, map[string]*client.Key,
) {
	verifytest.UseFresh(t)
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	keys := map[string]*client.Key{}
	for _, org := range []string{"weir", "beta"} {
		var err error
		keys[org], err = client.GenerateKey(org)
		check(err)
	}
	n := nodetest.StartWithTokens(t, func(g *auth.Genesis) {
		g.ProtocolVersion = protocol.Newest
		g.Roles[0].Keys = []auth.RoleKey{{Key: auth.Key(keys["weir"].Public()), Admin: true}}
		for _, change := range found {
			change(g)
		}
	})
	node, err := client.New(n.URL())
	check(err)
	defer node.Close()
	for _, step := range [][2]string{
		{"weir", fmt.Sprintf("CALL propose($$CREATE ROLE beta ADMIN '%s'$$)", keys["beta"].Public())},
		{"weir", "CREATE ROLE alice"},
		{"weir", "CREATE TABLE weir.sessions (driver text, kwh int)"},
		{"weir", "INSERT INTO weir.sessions VALUES ('alice', 4115), ('bob', 7)"},
		{"weir", "CREATE VIEW weir.own AS SELECT sum(kwh) AS kwh FROM weir.sessions"},
		{"weir", jointBills},
		{"beta", "CALL vote(2, true)"},
	} {
		signer, err := node.NewSigner(t.Context(), keys[step[0]], step[0])
		check(err)
		_, err = signer.Exec(t.Context(), step[1])
		check(err)
	}
	return n, keys
}

// demand types into one of the fields for requirements.
func (c *console) demand(name, text string) {
	c.T.Helper()
	shown := c.Run(fmt.Sprintf(`(async () => {
		const field = document.querySelector(".demands [name=%s]");
		field.value = %q;
		field.dispatchEvent(new Event("input"));
		await new Promise((done) => setTimeout(done));
		return !!document.querySelector(".rules");
	})()`, name, text))
	if shown != false {
		c.T.Errorf("a verdict stays next to the unchecked demand %q: %v", text, shown)
	}
}

// meetsDemands tries both requirements on a page that shows the proof of alice's bill.
func (c *console) meetsDemands(picture string) {
	c.T.Helper()
	const unmet = "This proof does not meet your requirements."
	c.Shows("12345", "No single party can change", "all of beta, weir; approved by beta, weir")
	const showsSQL = `document.querySelector(".rules").innerText.includes("3 * kwh) AS eur")`
	c.Until("!" + showsSQL)
	hash := c.Run(`document.querySelector(".rules code").textContent`).(string)
	c.demand("approvedBy", "beta, <img>")
	c.Shows(unmet, `"<img>" has not approved materialized view clearing.bills`)
	c.shoot(picture + "-unmet")
	c.demand("approvedBy", "beta, weir")
	c.Shows("Owned or approved by beta and weir")
	c.demand("rules", strings.Repeat("0", 64))
	c.Shows(unmet, "other definitions")
	c.demand("rules", hash)
	c.Shows("These are the rules that you require.")
	c.Run(`document.querySelector(".rules details:last-of-type summary").click()`)
	c.Until(showsSQL)
	c.has(".rules pre", "<img src=x>")
	if c.Run("document.images.length") != 0.0 {
		c.T.Error("a definition has become markup")
	}
	c.shoot(picture)
	c.demand("rules", "")
	c.demand("approvedBy", "")
}

func (c *console) shoot(name string) {
	if *shots == "" {
		return
	}
	var shot struct{ Data []byte }
	c.Ask("Page.captureScreenshot", map[string]any{"captureBeyondViewport": true}, &shot)
	if err := os.WriteFile(filepath.Join(*shots, name+".png"), shot.Data, 0o600); err != nil {
		c.T.Error(err)
	}
}

// A driver proves her own bill from a blinded tree, and demands the approval of its rules.
func TestBlindedBillAndItsRulesInBrowser(t *testing.T) {
	longtest.Require(t, "drives a browser")
	n, _ := startJointBills(t)
	token, _, err := authn.CreateToken(n.Home, authn.Token{Role: "alice"})
	if err != nil {
		t.Fatal(err)
	}
	c := openConsole(t, n, "SELECT 1")
	c.open("wall/weir.own?approved_by=beta", 1280, 800)
	c.Choose(".choose input", n.GenesisFile()) // it shows nothing unverified
	c.Shows("do not meet the requirements", "beta has not approved view weir.own")
	c.open("wall/weir.own?approved_by=weir", 1280, 800)
	c.has(".verified .totals", "4,122")

	c.open("ask/"+url.PathEscape("TABLE weir.own"), 1280, 800)
	c.has("button.main", "Run")
	c.Run(`document.querySelector("button.main").click()`)
	c.has("button.sign", "Prove")
	c.Run(`document.querySelector("button.sign").click()`)
	c.has(".rules .sole", "weir alone controls a formula")

	c.Run(fmt.Sprintf(`import("/console/lib/node.js").then((node) => node.enter(%q))`, token))
	c.Run("window.beforeReload = true")
	c.Ask("Page.reload", nil, nil)
	c.Until("!window.beforeReload")
	c.Shows("Signed in with a token.")
	c.open("data/clearing.bills", 1280, 800)
	c.has("td", "12345")
	c.provesOwnBill()

	var file []byte
	for _, b := range c.Run(`import("/console/lib/node.js")
		.then((node) => node.prove("TABLE bills", ["clearing"])).then((file) => [...file])`).([]any) {
		file = append(file, byte(b.(float64)))
	}
	if bytes.Contains(file, []byte("bob")) {
		t.Error("the proof shows a neighbour")
	}
	dir := t.TempDir()
	put := func(name string, b []byte) string {
		name = filepath.Join(dir, name)
		if err := os.WriteFile(name, b, 0o600); err != nil {
			t.Fatal(err)
		}
		return name
	}
	// The second file claims alice's rows for another driver.
	bill := put("bill.weir", file)
	forged := put("forged.weir", bytes.ReplaceAll(file, []byte("alice"), []byte("alina")))
	checkFiles := func(input, picture string) {
		c.Choose(input, forged)
		c.has(".state.stop", "")
		c.Choose(input, bill)
		c.meetsDemands(picture)
		c.fits("html")
		for _, fault := range c.Faults() {
			t.Error(fault)
		}
	}
	c.open("check", 390, 800)
	checkFiles(".drop input", "check")

	c.Page = browser.Open(t, "")
	c.Ask("Page.navigate", map[string]any{"url": "file://" + put("v.html", verify.Page("test"))}, nil)
	c.Until(`document.readyState === "complete" && !!document.querySelector("#proof input")`)
	c.Choose("#trust input", n.GenesisFile())
	checkFiles("#proof input", "page")
}

// provesOwnBill proves the rows of alice from a blinded tree, and then has them attested.
func (c *console) provesOwnBill() {
	c.T.Helper()
	c.Run(`document.querySelector("button.sign").click()`)
	c.Shows("This covers only the rows of one key.", "WHERE driver = 'alice'")
	c.meetsDemands("data")
	c.press("Make a file to hand on")
	c.Shows("This covers only the rows that alice may see.", "Every validator ran the query.")
	c.has("a[download]", "Save the proof")
}
