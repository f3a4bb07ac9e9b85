package node_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/auth"
	"weir/app/tx"
	"weir/client"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/streamtest/postgres"
)

// withEve starts a network with the roles weir and eve, and returns a connection for each.
func withEve(t *testing.T, found ...func(*auth.Genesis)) (n *network, owner, eve *pgconn.PgConn) {
	t.Helper()
	n = makeNetwork(t, func(*parameters) {}, append(found, func(g *auth.Genesis) {
		g.Roles = append(g.Roles, auth.Role{Name: "eve", Gateways: []string{auth.AnyWriter}})
	})...)
	n.start(t)
	return n, n.connect(t).PgConn(), dial(t, "postgres://eve@"+n.pg+"/weir")
}

func dial(t *testing.T, dsn string) *pgconn.PgConn {
	t.Helper()
	c, err := pgconn.Connect(t.Context(), dsn)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close(t.Context()) })
	return c
}

// rowsOrError returns the rows of a statement, or its error with the detail.
func rowsOrError(t *testing.T, c *pgconn.PgConn, text string) string {
	t.Helper()
	res, err := c.Exec(t.Context(), text).ReadAll()
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return fmt.Sprintf("%s %s | %s", e.Code, e.Message, e.Detail)
	}
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("%s", res[len(res)-1].Rows)
}

// TestValuesAreHiddenAsInPostgreSQL compares with PostgreSQL the values that errors and
// pg_stat_activity reveal to roles with and without SELECT.
func TestValuesAreHiddenAsInPostgreSQL(t *testing.T) {
	const schema = `
		CREATE TABLE p (id int PRIMARY KEY, code text UNIQUE, late int UNIQUE DEFERRABLE);
		CREATE TABLE c (id int PRIMARY KEY, code text REFERENCES p (code), n int NOT NULL CHECK (n > 0));
		INSERT INTO p VALUES (1, 'a', 1); INSERT INTO c VALUES (1, 'a', 1);
		REVOKE SELECT ON p, c FROM PUBLIC; GRANT INSERT ON p, c TO eve`
	pg := postgres.Start(t)
	rowsOrError(t, pg, "CREATE ROLE eve LOGIN;"+schema)
	socket := strings.Trim(rowsOrError(t, pg, "SHOW unix_socket_directories"), "[]")
	pgEve := dial(t, "user=eve dbname=postgres host="+socket)
	_, owner, eve := withEve(t)
	rowsOrError(t, owner, schema)
	for _, text := range []string{
		"INSERT INTO p VALUES (1, 'b', 2)", "INSERT INTO p VALUES (2, 'a', 2)",
		"INSERT INTO p VALUES (2, 'b', 1)", "INSERT INTO c VALUES (2, 'z', 1)",
		"INSERT INTO c VALUES (2, 'a', NULL)", "INSERT INTO c VALUES (2, 'a', 0)",
		`SELECT usename, query, state, backend_type, backend_start, query_start, client_port
			FROM pg_stat_activity WHERE usename = 'weir' AND datname IS NOT NULL`,
	} {
		// PostgreSQL repeats the values that the role has supplied itself; Weir repeats none.
		want, _, _ := strings.Cut(rowsOrError(t, pgEve, text), "Failing row contains (id, code, n) = ")
		if got := rowsOrError(t, eve, text); got != want {
			t.Errorf("without SELECT: %s\ngot  %s\nwant %s", text, got, want)
		}
		got, want := rowsOrError(t, owner, text), rowsOrError(t, pg, text)
		if got != want && text[0] == 'I' {
			t.Errorf("the owner: %s\ngot  %s\nwant %s", text, got, want)
		}
	}
}

// TestNodeKeepsAVotedSuspension checks that statements cannot restart a view that a vote has
// suspended. They fail or leave the view suspended.
func TestNodeKeepsAVotedSuspension(t *testing.T) {
	if testing.Short() {
		t.Skip("runs validators for some seconds")
	}
	key, err := client.GenerateKey("admin")
	if err != nil {
		t.Fatal(err)
	}
	n, owner, _ := withEve(t, func(g *auth.Genesis) {
		g.Roles[0].Keys = append(g.Roles[0].Keys,
			auth.RoleKey{Key: auth.Key(key.Public()), Writers: []string{"*"}, Admin: true})
	})
	c, err := client.New("http://" + n.http)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	admin, err := c.NewSigner(t.Context(), key, "weir")
	if err != nil {
		t.Fatal(err)
	}
	const view = "MATERIALIZED VIEW heavy AS SELECT count(*) AS n FROM t"
	rowsOrError(t, owner, "CREATE TABLE t (id int PRIMARY KEY); CREATE "+view)
	_, err = admin.Exec(t.Context(), "CALL propose('ALTER MATERIALIZED VIEW heavy SUSPEND')")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := admin.Exec(t.Context(), "CREATE OR REPLACE "+view); err == nil {
		t.Error("a signed statement replaces the view")
	}
	if err := resumeByOperation(t, n, c, "heavy"); !strings.Contains(fmt.Sprint(err), "by a vote") {
		t.Errorf("the operation resume_view: %v", err)
	}
	for _, step := range []struct {
		text    string
		refused bool
	}{
		{"CREATE OR REPLACE " + view, true},
		{"TRUNCATE t", false}, // with few rows, which the view would receive as deletions
		{"INSERT INTO t SELECT generate_series(1, 60000)", false},
		{"INSERT INTO t SELECT generate_series(60001, 100001)", false},
		{"TRUNCATE t", false},
	} {
		if got := rowsOrError(t, owner, step.text); strings.HasPrefix(got, "42501") != step.refused {
			t.Errorf("%s: %s", step.text, got)
		}
	}
	got := rowsOrError(t, owner, "SELECT state, reason FROM weir_views")
	if got != "[[suspended VOTED]]" {
		t.Errorf("the view is %s", got)
	}
}

// resumeByOperation sends the operation resume_view as weir.
func resumeByOperation(t *testing.T, n *network, c *client.Client, view string) error {
	t.Helper()
	st, err1 := c.Status(t.Context())
	rel, err2 := c.Relation(t.Context(), view)
	if err := errors.Join(err1, err2); err != nil {
		t.Fatal(err)
	}
	domain := tx.Domain{ChainID: st.ChainID, GenesisHash: [tx.HashSize]byte(st.GenesisHash)}
	raw, err := tx.Sign(n.devices, domain, &weirv1.Header{
		Role: "weir", ValidUntil: uint64(st.Height) + 500, Nonce: 1,
		Operations: []*weirv1.Operation{tx.ResumeOp(rel.ID)},
	}, nil)
	if err != nil {
		t.Fatal(err)
	}
	_, err = c.Submit(t.Context(), raw)
	return err
}
