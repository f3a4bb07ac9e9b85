package write_test

import (
	"context"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"weir/light/write"
)

func TestTransactionDoesNotLoseNotifications(t *testing.T) {
	w := newWorld(t)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	listener, err := pgx.Connect(ctx, dsn(w.pg, "weir"))
	if err == nil {
		defer listener.Close(ctx)
		_, err = listener.Exec(ctx, "CREATE TABLE t (n int); CREATE STREAM s (n int); LISTEN c")
	}
	if err != nil {
		t.Fatal(err)
	}
	n := w.light(t, t.TempDir(), &write.Options{Key: w.user}, w.url)
	for _, change := range []string{"INSERT INTO t VALUES (1);", "INSERT INTO s VALUES (1);", ""} {
		out := psql(t, n.at, "weir", "BEGIN;"+change+"NOTIFY c; COMMIT;")
		if _, err := listener.WaitForNotification(ctx); err != nil {
			t.Fatalf("%s %v\n%s", change, err, out)
		}
	}
}
