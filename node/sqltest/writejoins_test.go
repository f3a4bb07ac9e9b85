package sqltest_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/auth"
	"weir/client"
	"weir/node/nodetest"
	"weir/protocol"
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

// writeJoins contains FROM lists with the columns oid_ and banned.
var writeJoins = []string{
	"o JOIN c ON c.cid = o.cid",
	"o inner join c on c.cid = o.cid and c.cid > 1",
	"o JOIN c USING (cid)",
	"o NATURAL JOIN c",
	"(o JOIN c USING (cid)) AS j",
	"((o JOIN c ON c.cid = o.cid))",
	"o JOIN c ON false",
	"o JOIN c ON c.cid = (SELECT min(cid) FROM r WHERE r.cid >= o.cid)",
	"o JOIN c USING (cid) JOIN r USING (cid)",
	"o JOIN (c JOIN r USING (cid)) USING (cid)",
	"o LEFT JOIN r USING (cid) JOIN c USING (cid)",
	"o JOIN c USING (cid) CROSS JOIN (SELECT 1) one",
	"(SELECT 1) one, o JOIN c USING (cid)",
	"(SELECT 1) one JOIN (o JOIN c USING (cid)) ON true",
	"o JOIN LATERAL (SELECT * FROM c WHERE c.cid >= o.cid) x ON x.cid <= o.cid",
	"o JOIN LATERAL (SELECT banned FROM c WHERE c.cid = o.cid) x ON true",
	"o CROSS JOIN (SELECT banned FROM c WHERE cid = 2) x",
	"o LEFT JOIN c ON c.cid = o.cid",
	"c RIGHT JOIN o USING (cid)",
	"o NATURAL FULL JOIN c",
	"o JOIN c USING (cid) LEFT JOIN r USING (cid)",
	"o LEFT JOIN (c JOIN r USING (cid)) USING (cid)",
	"(SELECT * FROM o JOIN c USING (cid)) x",
}

// writeJoinForms contains statement templates that take a FROM list.
var writeJoinForms = []string{
	"UPDATE l SET who = CASE WHEN banned THEN 1 WHEN NOT banned THEN 2 ELSE 3 END FROM %s " +
		"WHERE ord = oid_",
	"DELETE FROM l USING %s WHERE ord = oid_ AND banned",
	"WITH gone AS (DELETE FROM l USING %s WHERE ord = oid_ AND NOT banned RETURNING id) " +
		"INSERT INTO l SELECT id + 10, 0, 0 FROM gone",
}

// TestWritesKeepJoinConditions checks, for every route, that UPDATE ... FROM and DELETE ... USING
// change the same rows as in PostgreSQL.
func TestWritesKeepJoinConditions(t *testing.T) {
	pg := postgres.Start(t)
	must := func(c *pgconn.PgConn, texts ...string) (last string) {
		t.Helper()
		for _, text := range texts {
			var err error
			if last, err = nodetest.Answer(t, c, text); err != nil {
				t.Fatalf("%s: %v", text, err)
			}
		}
		return last
	}
	const rows = "SELECT * FROM l ORDER BY id"
	reset := []string{
		"DELETE FROM l",
		"INSERT INTO l VALUES (1, 10, 0), (2, 20, 0), (3, 30, 0), (4, 40, 0), (5, 50, 0)",
	}
	must(pg, writeJoinTables...)
	c, routes := writeRoutes(t, protocol.Newest)
	must(c, writeJoinTables...)
	for i, from := range writeJoins {
		for k, form := range writeJoinForms {
			text := fmt.Sprintf(form, from)
			must(pg, reset...)
			must(c, reset...)
			err := routes[(i+k)%len(routes)](text)
			if got, want := must(c, rows), must(pg, text, rows); err != nil || got != want {
				t.Errorf("%s leaves %s, want %s: %v", text, got, want, err)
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
		func(text string) error { _, err := nodetest.Answer(t, c, text); return err },
		func(text string) error { _, err := signer.Exec(t.Context(), text); return err },
		func(text string) error {
			_, err := nodetest.Answer(t, c, "BEGIN; "+text)
			_, ended := nodetest.Answer(t, c, "COMMIT")
			return errors.Join(err, ended)
		},
	}
}
