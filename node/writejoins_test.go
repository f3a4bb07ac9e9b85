package node_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/auth"
	"weir/client"
	"weir/client/api"
	"weir/node/nodetest"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/streamtest/postgres"
)

var writeJoinTables = []string{
	"CREATE TABLE c (cid int PRIMARY KEY, banned boolean)",
	"CREATE TABLE o (oid_ int PRIMARY KEY, cid int)",
	"CREATE TABLE r (rid int PRIMARY KEY, cid int)",
	"CREATE TABLE l (id int PRIMARY KEY, ord int, who int)",
	"INSERT INTO c VALUES (1, false), (2, true), (3, false), (4, true)",
	"INSERT INTO o VALUES (10, 1), (20, 2), (30, 3), (40, NULL), (50, 9)",
	"INSERT INTO r VALUES (7, 2), (8, 3)",
}

// writeJoins contains FROM lists with the columns oid_ and banned. Those marked as refused have a
// condition that protocol versions 1 and 2 would ignore.
var writeJoins = []struct {
	from    string
	refused bool
}{
	{"o JOIN c ON c.cid = o.cid", true},
	{"o inner join c on c.cid = o.cid and c.cid > 1", true},
	{"o JOIN c USING (cid)", true},
	{"o NATURAL JOIN c", true},
	{"(o JOIN c USING (cid)) AS j", true},
	{"((o JOIN c ON c.cid = o.cid))", true},
	{"o JOIN c ON false", true},
	{"o JOIN c ON c.cid = (SELECT min(cid) FROM r WHERE r.cid >= o.cid)", true},
	{"o JOIN c USING (cid) JOIN r USING (cid)", true},
	{"o JOIN (c JOIN r USING (cid)) USING (cid)", true},
	{"o LEFT JOIN r USING (cid) JOIN c USING (cid)", true},
	{"o JOIN c USING (cid) CROSS JOIN (SELECT 1) one", true},
	{"(SELECT 1) one, o JOIN c USING (cid)", true},
	{"(SELECT 1) one JOIN (o JOIN c USING (cid)) ON true", true},
	{"o JOIN LATERAL (SELECT * FROM c WHERE c.cid >= o.cid) x ON x.cid <= o.cid", true},
	{"o JOIN LATERAL (SELECT banned FROM c WHERE c.cid = o.cid) x ON true", false},
	{"o CROSS JOIN (SELECT banned FROM c WHERE cid = 2) x", false},
	{"o LEFT JOIN c ON c.cid = o.cid", false},
	{"c RIGHT JOIN o USING (cid)", false},
	{"o NATURAL FULL JOIN c", false},
	{"o JOIN c USING (cid) LEFT JOIN r USING (cid)", false},
	{"o LEFT JOIN (c JOIN r USING (cid)) USING (cid)", false},
	{"(SELECT * FROM o JOIN c USING (cid)) x", false},
}

// writeJoinForms contains statement templates that take a FROM list. Version 1 does not support the
// last one.
var writeJoinForms = []string{
	"UPDATE l SET who = CASE WHEN banned THEN 1 WHEN NOT banned THEN 2 ELSE 3 END FROM %s " +
		"WHERE ord = oid_",
	"DELETE FROM l USING %s WHERE ord = oid_ AND banned",
	"WITH gone AS (DELETE FROM l USING %s WHERE ord = oid_ AND NOT banned RETURNING id) " +
		"INSERT INTO l SELECT id + 10, 0, 0 FROM gone",
}

// TestWritesKeepJoinConditions checks, for every protocol version and route, that UPDATE ... FROM
// and DELETE ... USING either change the same rows as in PostgreSQL or are refused and change none.
func TestWritesKeepJoinConditions(t *testing.T) {
	pg := postgres.Start(t)
	must := func(c *pgconn.PgConn, texts ...string) (last string) {
		t.Helper()
		for _, text := range texts {
			var err error
			if last, err = answer(t, c, text); err != nil {
				t.Fatalf("%s: %v", text, err)
			}
		}
		return last
	}
	const rows = "SELECT * FROM l ORDER BY id"
	reset := []string{
		"DELETE FROM l",
		"INSERT INTO l VALUES (1, 10, 0), (2, 20, 0), (3, 30, 0), (4, 40, 0), (5, 50, 0)", rows,
	}
	must(pg, writeJoinTables...)
	for version := protocol.First; version <= protocol.Newest; version++ {
		c, routes := writeRoutes(t, version)
		must(c, writeJoinTables...)
		before, forms := must(c, reset...), writeJoinForms
		if !protocol.For(version).Supports(feature.WritesInWith) {
			forms = forms[:2]
		}
		for i, j := range writeJoins {
			for k, form := range forms {
				text := fmt.Sprintf(form, j.from)
				if j.refused && protocol.For(version).Has(legacy.WritesIgnoreJoinConditions) {
					for _, route := range routes {
						if err := route(text); !isWriteJoinRefusal(err) || must(c, rows) != before {
							t.Fatalf("version %d: %s: %v", version, text, err)
						}
					}
					continue
				}
				must(pg, reset...)
				err := routes[(i+k)%len(routes)](text)
				if got, want := must(c, rows), must(pg, text, rows); err != nil || got != want {
					t.Errorf("version %d: %s leaves %s, want %s: %v", version, text, got, want, err)
				}
				must(c, reset...)
			}
		}
	}
}

// writeRoutes starts a network, and returns a session and one function for each way of submitting a
// statement.
func writeRoutes(t *testing.T, version uint32) (*pgconn.PgConn, []func(string) error) {
	key, err := client.GenerateKey("writer")
	if err != nil {
		t.Fatal(err)
	}
	n := nodetest.Start(t, nodetest.Signs(key.Private), func(g *auth.Genesis) {
		g.ProtocolVersion = version
	})
	c, err := pgconn.Connect(t.Context(), n.DSN("weir"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close(t.Context()) })
	web, err := client.New(n.URL())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(web.Close)
	signer, err := web.NewSigner(t.Context(), key, "weir")
	if err != nil {
		t.Fatal(err)
	}
	return c, []func(string) error{
		func(text string) error { _, err := answer(t, c, text); return err },
		func(text string) error { _, err := signer.Exec(t.Context(), text); return err },
		func(text string) error {
			_, err := answer(t, c, "BEGIN; "+text)
			_, ended := answer(t, c, "COMMIT")
			return errors.Join(err, ended)
		},
	}
}

func isWriteJoinRefusal(err error) bool {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return e.Code == "0A000" && strings.Contains(e.Hint, "condition to WHERE")
	}
	e, ok := errors.AsType[*api.Error](err)
	return ok && e.SQLState == "0A000" && strings.Contains(e.Hint, "condition to WHERE")
}
