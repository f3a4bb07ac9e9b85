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
	} {
		warned = false
		if err := c.Exec(t.Context(), s.sql).Close(); err != nil || warned != s.warns {
			t.Errorf("%s: error %v, warning %t", s.sql, err, warned)
		}
	}
}
