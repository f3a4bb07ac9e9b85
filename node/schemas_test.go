package node_test

import (
	"context"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"weir/app/auth"
	"weir/client"
	"weir/client/verdict"
	"weir/client/verify"
)

// TestSchemasOfOrganisations runs clients of two organisations that use unqualified names. Each
// must find its own tables, and proofs must show which schema was read.
func TestSchemasOfOrganisations(t *testing.T) {
	n := makeNetwork(t, func(*parameters) {}, func(g *auth.Genesis) {
		g.Roles = append(g.Roles, auth.Role{
			Name: "beta", Rights: []string{"CREATE", "GOVERN"}, Gateways: []string{auth.AnyWriter},
		})
	})
	n.start(t)
	for i, org := range []string{"weir", "beta"} {
		c, err := pgx.Connect(t.Context(), strings.Replace(n.url(), "weir@", org+"@", 1))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Close(context.Background()) })
		run(t, c, "CREATE TABLE", "CREATE TABLE bills (id int PRIMARY KEY)")
		run(t, c, "CREATE TABLE", "CREATE TABLE IF NOT EXISTS bills (id int PRIMARY KEY)")
		run(t, c, "GRANT", "GRANT SELECT ON bills TO weir")
		run(t, c, "INSERT 0 1", "INSERT INTO bills VALUES ($1)", i)
		run(t, c, "CREATE STREAM", "CREATE STREAM events (n int)")
		run(t, c, "INSERT 0 1", "INSERT INTO events VALUES ($1)", i)
		wantState(t, c, "42501", "CREATE TABLE public.bills (id int PRIMARY KEY)")
		var id, event int
		var schema, path string
		row := c.QueryRow(t.Context(), "SELECT id, n, current_schema() FROM bills, events")
		if err := row.Scan(&id, &event, &schema); err != nil || id != i || event != i || schema != org {
			t.Errorf("%s reads %d, %d in schema %s: %v", org, id, event, schema, err)
		}
		err = c.QueryRow(t.Context(), "SHOW search_path").Scan(&path)
		if err != nil || path != `"$user", public` {
			t.Errorf("the search path of %s is %s: %v", org, path, err)
		}
	}
	cl, err := client.New("http://" + n.http)
	if err != nil {
		t.Fatal(err)
	}
	rel, err := cl.Relation(t.Context(), "beta.events")
	if err != nil || rel.Name != "events" {
		t.Errorf("%+v, %v", rel, err)
	}
	// A trusted client has the search path of the node's organisation.
	for query, want := range map[string]string{"TABLE bills": "0", "TABLE beta.bills": "1"} {
		file, root := n.prove(t, query)
		v, err := verdict.VerifyWithRoot(file, root, verify.Options{})
		if err != nil {
			t.Errorf("%s: %v", query, err)
			continue
		}
		path := v.ReliedOn[len(v.ReliedOn)-1]
		if *v.Answer.Rows[0][0] != want || !strings.Contains(path, "weir, public") {
			t.Errorf("%s: %s, %s", query, *v.Answer.Rows[0][0], path)
		}
	}
}
