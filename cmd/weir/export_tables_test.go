package main

import (
	"bytes"
	"context"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"weir/node/nodetest"
)

// TestExportTables checks that hidden columns are never exported, and that tables without a key
// export their changes like other tables.
func TestExportTables(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator")
	}
	n := nodetest.Start(t)
	conn, err := pgx.Connect(t.Context(), n.DSN("weir"))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(context.Background())
	exec := func(statements ...string) {
		t.Helper()
		for _, sql := range statements {
			if _, err := conn.Exec(t.Context(), sql); err != nil {
				t.Fatalf("%s: %v", sql, err)
			}
		}
	}
	dir := t.TempDir()
	exports := func(args, want string) {
		t.Helper()
		var out, errOut bytes.Buffer
		list := strings.Fields(strings.ReplaceAll(args, "DIR", dir))
		if code := runExportCommand(t.Context(), n.URL(), &out, &errOut, list...); code != 0 {
			t.Fatalf("%s: %s", args, errOut.String())
		}
		if got := out.String(); !strings.HasPrefix(got, want) || want == "" && got != "" {
			t.Errorf("%s: %s\nnot %s", args, got, want)
		}
	}
	exec("CREATE TABLE notes (t text, n int)", "INSERT INTO notes VALUES ('b', 1), ('a', 1), ('b', 1)")
	exports("notes", "t,n\nb,1\na,1\nb,1\n")
	exports("notes --to DIR/notes/ --format csv", "3 rows written")
	exec("UPDATE notes SET n = 2 WHERE t = 'a'")
	exports("notes --to DIR/notes/ --format csv", "2 rows written")
	exec("ALTER TABLE notes ADD COLUMN x text DEFAULT 'new'", "ALTER TABLE notes DROP COLUMN t")
	exports("notes", "n,x\n1,new\n2,new\n1,new\n")
	exec("TRUNCATE notes", "INSERT INTO notes VALUES (7, 'after')")
	exports("notes --to DIR/notes.csv", "1 row written")
}
