package node_test

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/node"
)

func TestStoredCharWarnsOfLostSpaces(t *testing.T) {
	address := node.ServeWithoutConsensus(t, newestVersion)
	config, err := pgconn.ParseConfig("postgres://weir@" + address + "/weir")
	if err != nil {
		t.Fatal(err)
	}
	warned := false
	config.OnNotice = func(_ *pgconn.PgConn, n *pgconn.Notice) {
		warned = warned || strings.Contains(n.Message, "trailing spaces")
	}
	c, err := pgconn.ConnectConfig(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = c.Close(t.Context()) }()
	for _, s := range []struct {
		sql   string
		warns bool
	}{
		{"CREATE TABLE t (c char(4))", false},
		{"CREATE TABLE a AS SELECT coalesce(c, 'z') FROM t", true},
		{"CREATE MATERIALIZED VIEW b AS SELECT coalesce(c, 'z') FROM t", true},
		{"CREATE MATERIALIZED VIEW c AS SELECT coalesce(c, 'z')::char(4) FROM t", false},
		{"CREATE VIEW d AS SELECT coalesce(c, 'z') FROM t", false},
		{"CREATE TABLE e (c bpchar)", true},
		{`ALTER TABLE e ADD d "char"`, true},
		{"CREATE FUNCTION f(p char(2)[]) RETURNS int LANGUAGE sql RETURN 1", true},
	} {
		warned = false
		if err := c.Exec(t.Context(), s.sql).Close(); err != nil || warned != s.warns {
			t.Errorf("%s: error %v, warning %t", s.sql, err, warned)
		}
	}
}

// PostgreSQL refuses these, but programs that were written for version 2 may use them.
func TestEnumsAreStillAcceptedAsText(t *testing.T) {
	address := node.ServeWithoutConsensus(t, newestVersion)
	c, err := pgconn.Connect(t.Context(), "postgres://weir@"+address+"/weir")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = c.Close(t.Context()) }()
	for _, sql := range []string{
		"CREATE TYPE mood AS ENUM ('sad', 'ok'); CREATE TYPE size AS ENUM ('ok', 'big')",
		"CREATE TABLE t (m mood, s size); INSERT INTO t VALUES ('sad', 'big')",
		"SELECT string_agg(m, ',') FROM t WHERE m LIKE 's%' GROUP BY upper(s)",
		"SELECT m FROM t UNION SELECT s FROM t",
	} {
		if err := c.Exec(t.Context(), sql).Close(); err != nil {
			t.Errorf("%s: %v", sql, err)
		}
	}
}
