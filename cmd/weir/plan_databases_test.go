package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"weir/app/auth"
	"weir/client"
	"weir/node/nodetest"
	"weir/protocol"
)

// startThree starts a node that acts for weir, beta and gamma. The home gets the first one's key.
func startThree(t *testing.T, home string) *nodetest.Network {
	key, err := client.GenerateKey("weir")
	if err == nil {
		err = client.HomeKeys(home).Save(key)
	}
	if err != nil {
		t.Fatal(err)
	}
	return nodetest.Start(t, func(g *auth.Genesis) {
		g.ProtocolVersion = protocol.Newest
		g.Roles[0].Keys = []auth.RoleKey{{Key: auth.Key(key.Public()), Admin: true}}
		for _, org := range []string{"beta", "gamma"} {
			g.Roles = append(g.Roles,
				auth.Role{Name: org, Rights: []string{"CREATE", "GOVERN"}, Gateways: g.Roles[0].Gateways})
		}
	})
}

func TestOneFolderForManyDatabases(t *testing.T) {
	home := t.TempDir()
	n := startThree(t, home)
	app, saved := t.TempDir(), filepath.Join(home, "plan.json")
	expect := func(status int, want string, args ...string) []byte {
		t.Helper()
		var out, log bytes.Buffer
		args = append(args, "--home", home, "--node", n.URL())
		if got := run(t.Context(), args, nil, &out, &log, parts()); got != status ||
			!strings.Contains(out.String()+log.String(), want) {
			t.Fatalf("%v: exit status %d, want %d and %q\n%s%s", args, got, status, want, &out, &log)
		}
		return out.Bytes()
	}
	create := func(database, options string, orgs ...string) {
		for _, org := range orgs {
			expect(0, "", "sql", "--role", org, "-c", "CREATE DATABASE "+database+" "+options)
		}
	}
	write := func(text string) {
		if err := os.WriteFile(filepath.Join(app, "a.sql"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	create("p_beta", "MEMBERS 'weir, beta'", "weir", "beta")
	create("p_gamma", "MEMBERS 'weir, gamma' OBSERVERS 'beta'", "weir", "gamma", "beta")
	create("p_observed", "MEMBERS 'beta' OBSERVERS 'weir'", "weir", "beta")
	create("p_foreign", "", "beta")
	create("p_offer", "MEMBERS 'weir, beta'", "beta")
	create("other", "", "weir")
	expect(0, "", "sql", "-d", "p_beta", "-c",
		"CREATE TABLE weir.old (a int); INSERT INTO weir.old VALUES (1)")
	expect(0, "", "sql", "-d", "p_gamma", "-c", "SELECT 1") // it waits until the database has begun

	const differs = 3
	write("CREATE TABLE weir.t (a int); GRANT SELECT ON weir.t TO :members")
	expect(exitUsage, "a.sql:1: :members needs a private database", "plan", app)
	expect(exitUsage, "syntax error in pattern", "plan", app, "-d", "p_[")
	expect(exitFailed, "no database that matches", "plan", app, "-d", "q*")
	expect(differs, "-- 2 databases, 0 failed", "plan", app, "-d", "p_*", "--out", saved)
	expect(exitUsage, "is not a plan", "apply", app, "-d", "p_beta", "--plan", saved)
	expect(exitFailed, "FAILED: the file has no plan", "apply", app, "-d", "o*", "--plan", saved)

	var r databaseReport
	out := expect(exitFailed, "", "apply", app, "-d", "p_*", "--plan", saved, "--output", "json")
	if err := json.Unmarshal(out, &r); err != nil || r.Failed != 1 || len(r.Databases) != 2 ||
		!strings.Contains(r.Databases[0].Error.Message, "would lose") ||
		r.Databases[1].Applied.Statements[1] != "GRANT SELECT ON weir.t TO gamma" {
		t.Fatalf("%v: %s", err, out)
	}
	expect(0, "p_gamma: no difference", "apply", app, "-d", "p_*", "--allow-data-loss")
	expect(0, "p_beta: no difference", "plan", app, "-d", "p_*")
	expect(exitFailed, "42P01", "sql", "-c", "TABLE weir.t")

	write("CREATE ROLE clearing JOINT (:members); CREATE TABLE clearing.t (a int)")
	for range 2 { // the second run finds the proposals of the first
		expect(0, "p_gamma: waits for proposal 1", "apply", app, "-d", "p_*")
	}
	expect(differs, "JOINT (gamma, weir)", "plan", app, "-d", "p_gamma")
}
