package nodetest

import (
	"context"
	"errors"
	"strings"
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

// TestErrorTellsIfABatchIsPartlyCommitted covers the two cases in which a batch is not atomic.
func TestErrorTellsIfABatchIsPartlyCommitted(t *testing.T) {
	c := connectToNew(t)
	check := func(name string, err error, rows int) {
		t.Helper()
		e, ok := errors.AsType[*pgconn.PgError](err)
		got := one[int](t, c, "SELECT count(*) FROM t")
		if !ok || got != rows || strings.Contains(e.Detail, "have been committed") != (rows > 0) {
			t.Errorf("%s: %d rows, want %d: %#v", name, got, rows, err)
		}
		do(t, c, "DELETE FROM t")
	}
	for valid, rows := range map[int]int{4095: 0, 4096: 4096} {
		var b pgx.Batch
		for i := range valid + 1 {
			b.Queue("INSERT INTO t VALUES ($1)", i%valid)
		}
		check("a long batch", c.SendBatch(t.Context(), &b).Close(), rows)
	}
	for from, rows := range map[string]int{"t": 0, "s": 1} {
		_, err := c.Exec(t.Context(), "INSERT INTO t VALUES (1); SELECT FROM "+from+"; TABLE missing")
		check("a query of "+from, err, rows)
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
