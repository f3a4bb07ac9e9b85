package nodetest_test

import (
	"context"
	"fmt"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"

	"weir/node/nodetest"
)

// row holds the values that were returned to the client for a row that it inserted.
type row struct {
	id int64
	u  string
}

// TestSequences checks that concurrent inserts never conflict over a sequence, inside or outside
// explicit transactions, and that the table contains the values that each client was given.
func TestSequences(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	n := nodetest.Start(t)
	ctx := t.Context()
	reach := func() *pgx.Conn {
		c, err := pgx.Connect(ctx, n.DSN("weir"))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Close(context.Background()) })
		return c
	}
	c := reach()
	for _, text := range []string{
		"CREATE TABLE t (id serial PRIMARY KEY, u uuid DEFAULT gen_random_uuid(), who int)",
		"CREATE TABLE child (t int, u uuid)",
	} {
		if _, err := c.Exec(ctx, text); err != nil {
			t.Fatal(err)
		}
	}
	const sessions, rows = 8, 8
	shown := make([][]row, sessions)
	failed := make(chan error, sessions)
	var all sync.WaitGroup
	for i := range shown {
		own := reach()
		all.Go(func() {
			for r := range rows {
				got, err := insert(ctx, own, i, r%2 == 0)
				if err != nil {
					failed <- fmt.Errorf("session %d, row %d: %w", i, r, err)
					return
				}
				shown[i] = append(shown[i], got)
			}
		})
	}
	all.Wait()
	close(failed)
	for err := range failed {
		t.Error(err)
	}
	seen := map[int64]bool{}
	for i, list := range shown {
		for _, want := range list {
			var u string
			err := c.QueryRow(ctx, "SELECT u::text FROM t WHERE id = $1 AND who = $2", want.id, i).Scan(&u)
			if err != nil || u != want.u || seen[want.id] {
				t.Errorf("row %d of session %d was shown with %s and has %s (%v)", want.id, i, want.u, u, err)
			}
			seen[want.id] = true
		}
	}
	var same int
	err := c.QueryRow(ctx,
		"SELECT count(*) FROM t JOIN child ON t.id = child.t AND t.u = child.u").Scan(&same)
	if err != nil || same != sessions*rows/2 {
		t.Errorf("%d rows of blocks have a child, %v", same, err)
	}
	together(t, c)
}

// insert adds a row. In an explicit transaction it also adds a second row that references the
// first.
func insert(ctx context.Context, c *pgx.Conn, who int, explicit bool) (got row, err error) {
	const text = "INSERT INTO t (who) VALUES ($1) RETURNING id, u::text"
	if !explicit {
		err = c.QueryRow(ctx, text, who).Scan(&got.id, &got.u)
		return got, err
	}
	tx, err := c.Begin(ctx)
	if err != nil {
		return got, err
	}
	if err = tx.QueryRow(ctx, text, who).Scan(&got.id, &got.u); err == nil {
		_, err = tx.Exec(ctx, "INSERT INTO child VALUES (currval('t_id_seq'), $1)", got.u)
	}
	if err != nil {
		_ = tx.Rollback(ctx)
		return got, err
	}
	return got, tx.Commit(ctx)
}

// together reads the session's last sequence values, sets a sequence, and uses one in the
// transaction that creates it.
func together(t *testing.T, c *pgx.Conn) {
	ctx := t.Context()
	ask := func(text string) (n int64) {
		t.Helper()
		if err := c.QueryRow(ctx, text).Scan(&n); err != nil {
			t.Errorf("%s: %v", text, err)
		}
		return n
	}
	next := ask("SELECT nextval('t_id_seq')")
	now, last := ask("SELECT currval('t_id_seq')"), ask("SELECT lastval()")
	if now != next || last != next {
		t.Errorf("nextval gave %d, currval %d, lastval %d", next, now, last)
	}
	if id := ask("INSERT INTO t (id) VALUES (lastval()) RETURNING id"); id != next {
		t.Errorf("the row with lastval() %d has %d", next, id)
	}
	ask("SELECT setval('t_id_seq', 5000000)") // above the leases of all sessions
	if id := ask("INSERT INTO t (who) VALUES (0) RETURNING id"); id != 5000001 {
		t.Errorf("after setval(5000000) comes %d", id)
	}
	var name string
	err := c.QueryRow(ctx, "SELECT pg_get_serial_sequence('public.t', 'id') FROM pg_sequence s "+
		"JOIN pg_depend d ON d.objid = s.seqrelid WHERE refobjid = 't'::regclass").Scan(&name)
	if err != nil || name != "public.t_id_seq" {
		t.Errorf("the sequence of t is %q, %v", name, err)
	}
	ask(`SELECT setval(pg_get_serial_sequence('"t"', 'id'), max(id)) FROM t`)
	if last := ask("SELECT last_value FROM t_id_seq"); last != 5000001 {
		t.Errorf("last_value is %d", last)
	}
	for _, text := range []string{
		"BEGIN", "CREATE SEQUENCE s START 7", "CREATE TABLE n (id int DEFAULT nextval('s'), x float8)",
	} {
		if _, err := c.Exec(ctx, text); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
	}
	one, two := ask("SELECT nextval('s')"), ask("INSERT INTO n (x) VALUES (random()) RETURNING id")
	many := ask("INSERT INTO t (who) SELECT 9 FROM generate_series(1, 100) ORDER BY 1 RETURNING id")
	if _, err := c.Exec(ctx, "COMMIT"); err != nil || one != 7 || two != 8 || many <= 5000001 {
		t.Errorf("the block was given %d, %d and %d: %v", one, two, many, err)
	}
	if n := ask("SELECT count(*) FROM t WHERE who = 9"); n != 100 {
		t.Errorf("%d rows of 100", n)
	}
}
