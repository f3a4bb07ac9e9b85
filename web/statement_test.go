package web_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"weir/client"
	"weir/client/api"
	"weir/client/statement"
	"weir/client/verdict"
	"weir/internal/longtest"
)

const closedBills = `CALL propose($$CREATE MATERIALIZED VIEW due AS
  SELECT 1 AS month, driver, sum(3 * kwh) AS eur FROM weir.sessions GROUP BY 1, 2;
ALTER MATERIALIZED VIEW due ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON due USING (driver = 'alice' AND current_user = 'beta');
CALL create_closing_view('invoices', 'due', 'month')$$, role => 'clearing')`

// A party's statement has only its own lines and the formulas of the close, and cannot be edited.
func TestStatementInConsole(t *testing.T) {
	longtest.Require(t, "drives a browser")
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	n, keys := startJointBills(t)
	node, err := client.New(n.URL())
	check(err)
	defer node.Close()
	var signer *client.Signer
	for _, step := range [][2]string{
		{"weir", closedBills},
		{"beta", "CALL vote(3, true)"},
		{"weir", "CALL propose($$CALL close_period('invoices', '1')$$, role => 'clearing')"},
		{"beta", "CALL vote(4, true)"},
		{"weir", `CALL propose($$CREATE OR REPLACE MATERIALIZED VIEW due AS SELECT 1 AS month, driver,
			sum(9 * kwh) AS eur FROM weir.sessions GROUP BY 1, 2$$, role => 'clearing')`},
		{"beta", "CALL vote(5, true)"},
	} {
		signer, err = node.NewSigner(t.Context(), keys[step[0]], step[0])
		check(err)
		_, err = signer.Exec(t.Context(), step[1])
		check(err)
	}
	r := statement.Request{Period: "1"}
	check(r.Resolve("clearing.invoices", func(name string) (*api.Relation, error) {
		return node.Relation(t.Context(), name)
	}))
	proof, err := signer.Attest(t.Context(), r.SQL(), nil)
	check(err)
	page, err := verdict.NewStatement(r, proof)
	check(err)
	if text := string(page); !strings.Contains(text, "3 * kwh") || strings.Contains(text, "9 * kwh") ||
		bytes.Contains(proof, []byte("bob")) {
		t.Errorf("the statement has the wrong formula, or another's line:\n%s", page)
	}
	genesis, err := os.ReadFile(n.GenesisFile())
	check(err)
	for org, approved := range map[string]bool{"beta": true, "gamma": false} {
		_, err := verdict.Verify(page, verdict.Options{Genesis: genesis, ApprovedBy: []string{org}})
		if (err == nil) != approved {
			t.Errorf("the demand for %s: %v", org, err)
		}
	}
	other := r
	other.Period = "2"
	if _, err := verdict.NewStatement(other, proof); err == nil {
		t.Error("the answer passes for another period")
	}

	genuine, edited := filepath.Join(t.TempDir(), "a.html"), filepath.Join(t.TempDir(), "b.html")
	check(os.WriteFile(genuine, page, 0o600))
	check(os.WriteFile(edited, bytes.Replace(page, []byte(">12345"), []byte(">99999"), 1), 0o600))
	c := openConsole(t, n, "SELECT 1")
	c.open("check", 1280, 800)
	c.Choose(".drop input", genuine)
	c.Choose(".choose input", n.GenesisFile())
	c.Shows("This statement is proven.", "alice", "clearing.due: owned by clearing")
	c.shoot("statement")
	c.Choose(".drop input", edited)
	c.Shows("the page differs from what its proof shows")
}
