package node_test

import (
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/node"
)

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
