package client_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"weir/app/auth"
	"weir/client"
	"weir/client/api"
	"weir/node/authn"
	"weir/node/nodetest"
)

// TestQueriesCallRoutines checks with whose privileges the HTTP API runs routines that only read.
func TestQueriesCallRoutines(t *testing.T) {
	key, err := client.GenerateKey("owner")
	must(err)
	n := &callNet{key: key}
	n.Network = nodetest.StartWithTokens(t, nodetest.Signs(key.Private), func(g *auth.Genesis) {
		g.Roles = append(g.Roles, auth.Role{Name: "clerk", In: "weir"}) // the node cannot sign for it
	})
	n.nodes, n.signer = n.connect(t, n.URL())
	const peek = "RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT n FROM secret); END $$"
	n.exec(t, "CREATE TABLE open (n int)", "CREATE TABLE secret (n int)",
		"INSERT INTO secret VALUES (7)", "REVOKE SELECT ON secret FROM PUBLIC",
		"CREATE FUNCTION peek() "+peek, "CREATE FUNCTION lend() "+peek+" SECURITY DEFINER",
		`CREATE FUNCTION who() RETURNS text LANGUAGE plpgsql AS $$ BEGIN
			RAISE NOTICE 'asked'; RETURN session_user; END $$`,
		`CREATE FUNCTION wipe() RETURNS int LANGUAGE plpgsql AS $$ BEGIN
			DELETE FROM open; RETURN 0; END $$`)
	tokens := map[string]string{"": ""}
	for name, token := range map[string]authn.Token{
		"owner": {Role: "weir"}, "clerk": {Role: "clerk"},
		"limited": {Role: "weir", Relations: []string{"open"}},
	} {
		tokens[name], _, err = authn.CreateToken(n.Home, token)
		must(err)
	}
	as := func(name string) *client.Client {
		c, _ := n.connect(t, n.URL())
		if name != "" {
			must(c.Authorize(tokens[name]))
		}
		return c
	}
	for _, c := range []struct{ caller, query, want string }{
		{"owner", "SELECT peek()", "7"},
		{"clerk", "SELECT peek()", "42501"},
		{"clerk", "SELECT lend()", "7"},
		{"clerk", "SELECT who()", "clerk asked"},
		{"limited", "SELECT lend()", "42501"},
		{"limited", "SELECT lend() FROM pg_catalog.pg_namespace", "42P01"},
		{"", "SELECT peek()", "7"}, // a trusted client acts as the node's organisation
		{"", "SELECT lend()", "7"},
		{"owner", "SELECT wipe()", "25006"},
	} {
		res, err := as(c.caller).Query(t.Context(), c.query)
		got := rejection(err).SQLState
		if err == nil {
			got = strings.Join(append([]string{*res.Rows[0][0]}, res.Notices...), " ")
		}
		if got != c.want {
			t.Errorf("%s: %s: got %s (%v), want %s", c.caller, c.query, got, err, c.want)
		}
	}
	st, err := n.nodes.Status(t.Context())
	must(err)
	_, past := as("owner").Query(t.Context(), fmt.Sprint("SELECT peek() AS OF HEIGHT ", st.Height))
	_, proof := as("owner").ProveRanges(t.Context(), "SELECT peek()")
	for _, err := range []error{past, proof} {
		if e := rejection(err); e.SQLState != "0A000" || e.Hint == "" {
			t.Errorf("got %v, want a refusal with a hint", err)
		}
	}
	feed := api.PathChanges + "?query=" + url.QueryEscape("SELECT peek() FROM open")
	if _, err := as("owner").Ask(t.Context(), http.MethodGet, feed, nil); rejection(err).Hint == "" {
		t.Errorf("a changefeed: %v", err)
	}
}
