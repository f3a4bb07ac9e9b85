package node_test

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
)

func TestDeleteNeverMissesRowsOfItsTransaction(t *testing.T) {
	var told []string
	_, c := meterNetwork(t, &told)
	ctx := t.Context()
	exec := func(text string) error { return c.PgConn().Exec(ctx, text).Close() }
	want := func(err error, rows string) {
		t.Helper()
		var got string
		if err == nil {
			err = c.QueryRow(ctx, "SELECT string_agg(id || '=' || v, ' ' ORDER BY id) FROM s").Scan(&got)
		}
		if err != nil || got != rows {
			t.Fatalf("the stream has %q, want %q: %v", got, rows, err)
		}
	}
	run(t, c, "CREATE STREAM", "CREATE STREAM s (id int, v int) WITH (corrections = true)")
	refused := func(err error) {
		t.Helper()
		if !strings.Contains(refusal(err), "0A000") {
			t.Errorf("DELETE of an uncommitted row: %v", err)
		}
	}
	refused(exec("INSERT INTO s VALUES (3, 1); DELETE FROM s WHERE id = 3"))
	want(exec("INSERT INTO s VALUES (1, 1), (2, 1); DELETE FROM s WHERE id = 3"), "1=1 2=1")
	want(exec(`BEGIN; DELETE FROM s WHERE id = 1; INSERT INTO s VALUES (1, 2);
		DELETE FROM s WHERE id = 2; INSERT INTO s VALUES (2, 2); COMMIT`), "1=2 2=2")
	want(exec("DELETE FROM s WHERE id = 1; INSERT INTO s VALUES (1, 3)"), "1=3 2=2")

	pipeline := &pgx.Batch{}
	for _, v := range []int{4, 5} {
		pipeline.Queue("DELETE FROM s WHERE id = 2")
		pipeline.Queue("INSERT INTO s VALUES (2, $1)", v)
	}
	refused(c.SendBatch(ctx, pipeline).Close())

	refused(exec("BEGIN; INSERT INTO s VALUES (4, 1); DELETE FROM s WHERE id = 4"))
	want(exec("ROLLBACK"), "1=3 2=2")
}
