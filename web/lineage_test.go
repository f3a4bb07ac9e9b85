package web_test

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"weir/app/auth"
	"weir/client"
	"weir/client/api"
	"weir/internal/browser"
	"weir/internal/longtest"
	"weir/node/nodetest"
	"weir/protocol"
	"weir/web/verify"
	"weir/web/verify/verifytest"
)

const cards = `CREATE FUNCTION luhn(bigint) RETURNS boolean STRICT LANGUAGE wasm AS '%s';
CREATE STREAM payments (shop text, card bigint) WITH (lineage = true);
CREATE MATERIALIZED VIEW valid AS
  SELECT shop, count(*) FILTER (WHERE luhn(card)) AS cards FROM payments GROUP BY shop;
INSERT INTO payments VALUES
  ('<img src=x> O''Neill', 79927398713), ('zoo', 18), ('<img src=x> O''Neill', 79927398710)`

// The console and the verifier's page show the inputs of a row, and run its module again.
func TestLineageInBrowser(t *testing.T) {
	longtest.Require(t, "drives a browser")
	verifytest.UseFresh(t)
	module, err := os.ReadFile("../stream/wasm/testdata/rust.wasm")
	if err != nil {
		t.Fatal(err)
	}
	n := nodetest.Start(t, func(g *auth.Genesis) {
		g.ProtocolVersion, g.Parameters = protocol.Newest, auth.DefaultParameters()
		g.Parameters.Wasm = 1
	})
	c := openConsole(t, n, fmt.Sprintf(cards, base64.StdEncoding.EncodeToString(module)))
	const inputs = `table[aria-label="Input rows"]`
	proven := func() {
		t.Helper()
		c.Shows(fmt.Sprintf("%x", sha256.Sum256(module)), "It was run again on this machine.")
		c.has(inputs, "79927398713", "79927398710", "<img src=x> O'Neill")
		if c.Run("document.images.length") != 0.0 {
			t.Error("a value has become markup")
		}
		for _, fault := range c.Faults() {
			t.Error(fault)
		}
	}

	c.open("data/valid", 1280, 800)
	c.has("td", "O'Neill")
	c.Run(`[...document.querySelectorAll("td.why button")]
		.find((b) => b.closest("tr").textContent.includes("Neill")).click()`)
	c.has(inputs, "79927398713", "79927398710")
	c.Until(fmt.Sprintf("document.querySelectorAll(%q).length === 3", inputs+" tbody tr"))
	c.Run(`[...document.querySelectorAll("button.sign")].at(-1).click()`)
	c.Shows("Which network do you trust?")
	c.Choose(".choose input", n.GenesisFile())
	proven()

	node, err := client.New(n.URL())
	if err != nil {
		t.Fatal(err)
	}
	why, err := node.Why(t.Context(), "TABLE valid", api.WhyOptions{Proof: true})
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	page, file := filepath.Join(dir, "verify.html"), filepath.Join(dir, "valid.weir")
	for name, b := range map[string][]byte{page: verify.Page("test"), file: why.Proof} {
		if err := os.WriteFile(name, b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	c.Page = browser.Open(t, "")
	c.Ask("Page.navigate", map[string]any{"url": "file://" + page}, nil)
	c.Until(`document.readyState === "complete" && !!document.querySelector("#proof input")`)
	c.Choose("#trust input", n.GenesisFile())
	c.Choose("#proof input", file)
	proven()
}
