package write_test

import (
	"strings"
	"testing"

	"weir/app/auth"
	"weir/client"
	"weir/light/write"
	"weir/node/nodetest"
	"weir/protocol"
)

func TestLightNodeWritesAfterSetRole(t *testing.T) {
	user, err := client.GenerateKey("user")
	if err != nil {
		t.Fatal(err)
	}
	n := nodetest.Start(t, func(g *auth.Genesis) {
		g.ProtocolVersion = protocol.Drafted
		g.Roles[0].Keys = []auth.RoleKey{
			{Key: auth.Key(user.Public()), Writers: []string{auth.AnyWriter}, Admin: true},
		}
	})
	w := &world{user: user, url: n.URL(), pg: n.PG, root: n.Root(t)}
	c := connect(t, w.light(t, t.TempDir(), &write.Options{Key: user}, w.url).at, "weir")
	run(t, c, "CREATE ROLE staff", "GRANT staff TO weir",
		"CREATE TABLE t (n int PRIMARY KEY, who text DEFAULT current_user)",
		"GRANT INSERT (n) ON t TO staff", "SET ROLE staff", "INSERT INTO t VALUES (1)")
	if got := one(t, c, "SELECT who FROM t"); got != "staff" {
		t.Errorf("the row was written by %s", got)
	}
	_, err = c.Exec(t.Context(), "INSERT INTO t VALUES (2, 'weir')")
	if !strings.HasPrefix(refusal(err), "42501") {
		t.Errorf("a column without the privilege: %v", err)
	}
}
