package nodetest

import (
	"context"
	"errors"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"
)

func connectToNew(t *testing.T) *pgx.Conn {
	t.Helper()
	c, err := pgx.Connect(t.Context(), Start(t).DSN("weir"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close(context.Background()) })
	do(t, c, "CREATE TABLE t (id int PRIMARY KEY); CREATE STREAM s (n int)")
	return c
}

func TestLongBatchIsAtomic(t *testing.T) {
	c := connectToNew(t)
	for _, into := range []string{"t", "s"} {
		for _, fails := range []bool{true, false} {
			const rows = 8200 // more than are deferred, and more than a batch of a stream holds
			var b pgx.Batch
			for i := range rows {
				b.Queue("INSERT INTO "+into+" VALUES ($1)", i)
			}
			want := rows
			if fails {
				b.Queue("INSERT INTO t VALUES (-1), (-1)")
				want = 0
			}
			err := c.SendBatch(t.Context(), &b).Close()
			if got := one[int](t, c, "SELECT count(*) FROM "+into); got != want || (err != nil) != fails {
				t.Errorf("%s has %d rows, want %d: %v", into, got, want, err)
			}
		}
	}
}

func TestPipelineCommitsEarlyOnlyForItsLastQuery(t *testing.T) {
	c := connectToNew(t)
	for _, last := range []string{"INSERT INTO t VALUES (1)", ""} {
		var b pgx.Batch
		b.Queue("INSERT INTO s VALUES (1)")
		b.Queue("SELECT count(*) FROM s")
		state, rows := "", 1
		if last != "" {
			b.Queue(last)
			state, rows = "0A000", 0
		}
		got := ""
		if e, ok := errors.AsType[*pgconn.PgError](c.SendBatch(t.Context(), &b).Close()); ok {
			got = e.Code
		}
		if n := one[int](t, c, "SELECT count(*) FROM s"); got != state || n != rows {
			t.Errorf("before %q: %q and %d rows, want %q and %d", last, got, n, state, rows)
		}
	}
}

func TestStepOfAJobSendsNoUndescribedRow(t *testing.T) {
	c := connectToNew(t).PgConn()
	const options = " WITH (step 1, statement 'INSERT INTO t SELECT g FROM generate_series(1, 9) g')"
	for _, text := range []string{
		"COPY t FROM 'load:1'" + options, "BEGIN; COPY t FROM 'load:2'" + options,
	} {
		c.Frontend().Send(&pgproto3.Query{String: text})
		if err := c.Frontend().Flush(); err != nil {
			t.Fatal(err)
		}
		for ready := false; !ready; {
			m, err := c.ReceiveMessage(t.Context())
			e, failed := m.(*pgproto3.ErrorResponse)
			if _, row := m.(*pgproto3.DataRow); row || err != nil || failed && e.Code == "XX000" {
				t.Fatalf("%s: %#v, %v", text, m, err)
			}
			_, ready = m.(*pgproto3.ReadyForQuery)
		}
	}
}
