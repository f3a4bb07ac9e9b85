package node_test

import (
	"errors"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// TestBatchReadsItsOwnWrites checks that a statement sees the rows that earlier statements of its
// batch wrote to tables, and is refused if they are in a stream or a view.
func TestBatchReadsItsOwnWrites(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	n := newNetwork(t)
	ctx := t.Context()
	c, err := pgx.Connect(ctx, n.url())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close(ctx)
	if _, err := c.Exec(ctx, `CREATE TABLE t (id int PRIMARY KEY); CREATE TABLE u (id int PRIMARY KEY);
		CREATE STREAM s (v int); CREATE MATERIALIZED VIEW m AS SELECT id FROM t`); err != nil {
		t.Fatal(err)
	}
	for _, pair := range [][3]string{
		{"INSERT INTO s VALUES (1)", "INSERT INTO t SELECT v FROM s WHERE v = 1", "0A000"},
		{"INSERT INTO t VALUES (2)", "INSERT INTO s SELECT id FROM t WHERE id = 2"},
		{"INSERT INTO t VALUES (3)", "INSERT INTO u SELECT id FROM t WHERE id = 3"},
		{"INSERT INTO t VALUES (4)", "INSERT INTO u SELECT id FROM m WHERE id = 4", "0A000"},
		{"INSERT INTO s VALUES (5)", "DELETE FROM u WHERE id IN (SELECT v - 2 FROM s)", "0A000"},
		{"INSERT INTO s VALUES (6)", "UPDATE u SET id = 7 WHERE EXISTS (TABLE s)", "0A000"},
	} {
		b := &pgx.Batch{}
		changed := int64(0)
		b.Queue(pair[0])
		b.Queue(pair[1]).Exec(func(tag pgconn.CommandTag) error {
			changed = tag.RowsAffected()
			return nil
		})
		err := c.SendBatch(ctx, b).Close()
		if e, ok := errors.AsType[*pgconn.PgError](err); ok && e.Code == pair[2] {
			continue
		}
		if err != nil || changed != 1 || pair[2] != "" {
			t.Errorf("%s; %s: the second changes %d rows, want 1: %v", pair[0], pair[1], changed, err)
		}
	}
}

// TestBatchIsOneTransaction checks that the statements a driver sends before a Sync apply
// atomically, and that each gets its own result.
func TestBatchIsOneTransaction(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	n := newNetwork(t)
	ctx := t.Context()
	c, err := pgx.Connect(ctx, n.url())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close(ctx)
	if _, err := c.Exec(ctx,
		"CREATE TABLE t (id int PRIMARY KEY, v text); CREATE STREAM s (v int)"); err != nil {
		t.Fatal(err)
	}
	count := func() (n int) {
		t.Helper()
		if err := c.QueryRow(ctx, "SELECT count(*) FROM t").Scan(&n); err != nil {
			t.Fatal(err)
		}
		return n
	}

	twice := &pgx.Batch{}
	for _, id := range []int{1, 2, 1} {
		twice.Queue("INSERT INTO t VALUES ($1, 'a')", id)
	}
	err = c.SendBatch(ctx, twice).Close()
	if e, ok := errors.AsType[*pgconn.PgError](err); !ok || e.Code != "23505" || count() != 0 {
		t.Errorf("a key that comes twice: %v, and %d rows", err, count())
	}

	all, changed := &pgx.Batch{}, []int64(nil)
	note := func(tag pgconn.CommandTag) error {
		changed = append(changed, tag.RowsAffected())
		return nil
	}
	for id := range 1000 {
		all.Queue("INSERT INTO t VALUES ($1, 'b')", id).Exec(note)
	}
	all.Queue("INSERT INTO s VALUES (1), (2)").Exec(note)
	returned := 0
	all.Queue("UPDATE t SET v = 'c' WHERE id < 3 RETURNING id, v").Query(func(rows pgx.Rows) error {
		for rows.Next() {
			returned++
		}
		return rows.Err()
	})
	seen := 0 // rows seen by a query in the same batch
	all.Queue("SELECT count(*) FROM t WHERE v = 'c'").QueryRow(func(r pgx.Row) error {
		return r.Scan(&seen)
	})
	if err := c.SendBatch(ctx, all).Close(); err != nil {
		t.Fatal(err)
	}
	if len(changed) != 1001 || changed[999] != 1 || changed[1000] != 2 || returned != 3 || seen != 3 {
		t.Errorf("%d tags, %d rows returned, %d seen", len(changed), returned, seen)
	}

	broken := &pgx.Batch{}
	broken.Queue("DELETE FROM t")
	broken.Queue("SELECT nothing")
	if err := c.SendBatch(ctx, broken).Close(); err == nil || count() != 1000 {
		t.Errorf("a statement that cannot be bound: %v, and %d rows are left", err, count())
	}
}
