package light

import (
	"strings"
	"testing"

	"weir/client/verify"
	"weir/node/subscribe"
)

func TestLightNodeRefusesRulesThatWereNotPinned(t *testing.T) {
	w := newWorld(t)
	w.run(t, "CREATE TABLE t (n int PRIMARY KEY)", "INSERT INTO t VALUES (1)",
		"CREATE MATERIALIZED VIEW low AS SELECT sum(n) AS n FROM t",
		"CREATE MATERIALIZED VIEW due AS TABLE low",
		"CREATE FUNCTION vat(n bigint) RETURNS bigint LANGUAGE sql RETURN 2 * n",
		"CREATE VIEW bill AS SELECT n + 1 AS n FROM due")
	n := w.light(t, w.root, w.url)
	catchUp := func() {
		if _, err := n.Newest(t.Context(), w.height(t)); err != nil {
			t.Fatal(err)
		}
	}
	catchUp()
	const bill = "SELECT vat(n) FROM bill"
	var pinned verify.Demand
	for _, text := range []string{bill, "TABLE due"} {
		file, err := n.newHTTPBackend(n.sessions).Prove(t.Context(), text)
		if err != nil {
			t.Fatal(err)
		}
		v, _, err := n.newHTTPBackend(n.sessions).verifyReport(t.Context(), file)
		if err != nil {
			t.Fatal(err)
		}
		pinned.Hashes = append(pinned.Hashes, v.Rules.Hash)
	}
	n.Demand = pinned
	check := func(text, want string) {
		t.Helper()
		catchUp()
		got, err := n.ask(t, text)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s gives %s, want %s", text, got, want)
		}
	}
	const refused = "other definitions"
	check(bill, "4 ;")
	check("SELECT count(*) FROM weir_orgs", "1 ;")
	check("TABLE low", refused)
	check("SELECT t.n FROM t, due", refused)
	w.run(t, "CREATE OR REPLACE FUNCTION vat(n bigint) RETURNS bigint LANGUAGE sql RETURN 3 * n")
	check(bill, refused)
	check("TABLE due", "1 ;")

	q, err := n.sessions.BindQuery(t.Context(), "TABLE due")
	if err != nil {
		t.Fatal(err)
	}
	feed, err := feedSource{n.Light}.Open(t.Context(),
		subscribe.Request{Query: q.Plan, Catalog: q.State.Catalog(), After: q.State.Height()})
	if err != nil {
		t.Fatal(err)
	}
	w.run(t, "CREATE OR REPLACE MATERIALIZED VIEW low AS SELECT 2 * sum(n) AS n FROM t")
	for err == nil {
		var chunk *subscribe.Chunk
		if chunk, err = feed.Next(t.Context()); err == nil && chunk.Rows.Len > 0 {
			t.Fatal("a changefeed delivers rows of another formula")
		}
	}
	if !strings.Contains(err.Error(), refused) {
		t.Errorf("the changefeed ends with %v", err)
	}
}

func TestEveryStatementOfASessionMeetsTheDemand(t *testing.T) {
	w := newWorld(t)
	w.run(t, "CREATE TABLE t (day date PRIMARY KEY, n int)",
		"CREATE MATERIALIZED VIEW due AS SELECT day, 999 * n AS n FROM t",
		"CREATE OR REPLACE MATERIALIZED VIEW due FROM WINDOW day = '2999-01-01' AS "+
			"SELECT day, 30 * n AS n FROM t",
		"CREATE TABLE later (n int)") // so that a header has signed the replacement
	ask := serve(t, Options{
		Follow: w.asNetwork(t, "", w.url).Follow, Demand: verify.Demand{ApprovedBy: []string{"beta"}},
	})
	const refused = "beta has not approved"
	for text, want := range map[string]string{
		"SELECT n FROM due, pg_class LIMIT 1":                refused,
		"COPY (SELECT n, version() FROM due) TO STDOUT":      refused,
		"EXPLAIN ANALYZE TABLE due":                          refused,
		"PREPARE p AS TABLE due; EXECUTE p":                  refused,
		"UPDATE t SET n = (SELECT n FROM due) RETURNING n":   "the rows that a write returns",
		"SELECT relname FROM pg_class WHERE relname = 'due'": "[[due]]",
		"SELECT pg_get_viewdef('due'::regclass)": "FROM WINDOW day = '2999-01-01'. Earlier periods " +
			"have:\n-- CREATE MATERIALIZED VIEW due AS SELECT day, 999 * n",
	} {
		if got := ask(text); !strings.Contains(got, want) {
			t.Errorf("%s gives %s, want %s", text, got, want)
		}
	}
}
