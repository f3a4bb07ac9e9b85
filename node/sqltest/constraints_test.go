package sqltest_test

import (
	"errors"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/auth"
	"weir/node/nodetest"
	"weir/protocol"
)

// TestLateConstraintsAreAwaited checks that ALTER TABLE returns only after all rows of a large
// table have been validated, and fails if one violates a constraint.
func TestLateConstraintsAreAwaited(t *testing.T) {
	n := nodetest.Start(t, func(g *auth.Genesis) { g.ProtocolVersion = protocol.Newest })
	c, err := pgconn.Connect(t.Context(), n.DSN("weir"))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close(t.Context())
	for _, s := range []struct{ text, state string }{
		{"CREATE TABLE t (id int, half int)", ""},
		{"INSERT INTO t SELECT i, i / 2 FROM generate_series(1, 100000) AS i", ""},
		{"INSERT INTO t VALUES (100001, 50001)", ""},
		{"ALTER TABLE t ADD UNIQUE (half)", "23505"},
		{"BEGIN; ALTER TABLE t ADD PRIMARY KEY (id)", ""},
		{"ROLLBACK", ""},
		{"ALTER TABLE ONLY t ADD CONSTRAINT t_pkey PRIMARY KEY (id)", ""},
		{"INSERT INTO t VALUES (99999, 0) ON CONFLICT (id) DO UPDATE SET half = 0", ""},
		{"INSERT INTO t VALUES (99999, 0)", "23505"},
	} {
		_, err := c.Exec(t.Context(), s.text).ReadAll()
		var e *pgconn.PgError
		state := ""
		if errors.As(err, &e) {
			state = e.Code
		} else if err != nil {
			t.Fatal(err)
		}
		if state != s.state {
			t.Fatalf("%s: %v, want %q", s.text, err, s.state)
		}
	}
}
