package programs

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
)

// TestTransactionIdioms has each driver write to the table purchase in its usual ways, and reads
// the table back on another connection. An item begins with "kept" if it must be there, and with
// "undone" if it must not. The rows, and what the driver prints, must equal PostgreSQL's.
func TestTransactionIdioms(t *testing.T) {
	weir, reference := startDev(t), startReference(t)
	var err error
	if reference.conn, err = pgx.Connect(t.Context(), reference.url()); err != nil {
		t.Fatal(err)
	}
	defer reference.conn.Close(context.Background())
	for name, driver := range map[string]struct {
		kept int
		run  func(*testing.T, *dev) string
	}{
		"asyncpg":       {11, python("asyncpg", "asyncpg")},
		"psycopg":       {7, python("psycopg", "psycopg")},
		"SQLAlchemy":    {4, python("sqlalchemy", "sqlalchemy, psycopg")},
		"ADBC":          {4, python("adbc", "adbc_driver_postgresql, pyarrow")},
		"Django":        {4, djangoIdioms},
		"GORM":          {3, gormIdioms},
		"sqlx":          {5, sqlxIdioms},
		"JDBC":          {13, jdbcIdioms},
		"ActiveRecord":  {4, activeRecordIdioms},
		"node-postgres": {5, nodePostgresIdioms},
		"Postgres.js":   {4, postgresJSIdioms},
		"pgx":           {5, pgxIdioms},
		"psql":          {3, psqlIdioms},
	} {
		t.Run(name, func(t *testing.T) {
			var printed, rows [2]string
			for i, d := range []*dev{weir, reference} {
				d.exec(t, `DROP TABLE IF EXISTS purchase;
					CREATE TABLE purchase (id serial PRIMARY KEY, item text NOT NULL)`)
				printed[i], rows[i] = driver.run(t, d), d.rows(t, "SELECT item FROM purchase ORDER BY item")
			}
			if printed[0] != printed[1] || rows[0] != rows[1] {
				t.Errorf("Weir:\n%s%s\n\nPostgreSQL:\n%s%s", printed[0], rows[0], printed[1], rows[1])
			}
			if strings.Count(rows[0], "kept") != driver.kept || strings.Contains(rows[0], "undone") {
				t.Errorf("want %d kept rows, got:\n%s", driver.kept, rows[0])
			}
		})
	}
}

var idiomsDir = filepath.Join("testdata", "transactions")

// requireSuccess skips the test if a command that loads a driver fails.
func requireSuccess(t *testing.T, program string, args ...string) {
	t.Helper()
	if exec.Command(program, args...).Run() != nil {
		t.Skipf("%s %q fails: run scripts/peers", program, args)
	}
}

func python(driver, modules string) func(*testing.T, *dev) string {
	return func(t *testing.T, d *dev) string {
		requireSuccess(t, "python3", "-c", "import "+modules)
		return d.output(t, idiomsDir, "python3", "idioms.py", driver, d.url())
	}
}

func djangoIdioms(t *testing.T, d *dev) string {
	python := filepath.Join(installed(t, "django"), "bin", "python")
	return d.output(t, idiomsDir, python, "idioms.py", "django", d.url())
}

func gormIdioms(t *testing.T, d *dev) string {
	dir := filepath.Join(idiomsDir, "gorm")
	requireSuccess(t, "go", "-C", dir, "mod", "download")
	return d.output(t, dir, "go", "run", ".", d.url())
}

func sqlxIdioms(t *testing.T, d *dev) string {
	return d.output(t, "", filepath.Join(installed(t, "sqlx"), "bin", "idioms"), d.url())
}

func jdbcIdioms(t *testing.T, d *dev) string {
	return d.java(t, ".", filepath.Join("..", "transactions", "Idioms.java"))
}

func activeRecordIdioms(t *testing.T, d *dev) string {
	installed(t, "activerecord")
	return d.output(t, idiomsDir, "ruby", "idioms.rb")
}

func nodePostgresIdioms(t *testing.T, d *dev) string {
	modules := filepath.Join(installed(t, "node-postgres"), "node_modules")
	return d.output(t, idiomsDir, "env", "NODE_PATH="+modules, "node", "idioms.js", "pg", d.url())
}

func postgresJSIdioms(t *testing.T, d *dev) string {
	requireSuccess(t, "node", "-e", "require.resolve('postgres')")
	return d.output(t, idiomsDir, "node", "idioms.js", "postgres", d.url())
}

// psqlIdioms stands for libpq.
func psqlIdioms(t *testing.T, d *dev) string {
	requireSuccess(t, "psql", "--version")
	add := func(item string) string { return "INSERT INTO purchase (item) VALUES (" + item + ");" }
	return d.output(t, "", "psql", "-X", "-v", "ON_ERROR_ROLLBACK=on", "-v", "FETCH_COUNT=1",
		"-c", add("'undone: message'")+add("NULL"), "-c", add("'kept: message'")+"SELECT 1",
		"-c", "BEGIN", "-c", add("'kept: before an error'"), "-c", add("'undone: error'), (NULL"),
		"-c", "SELECT item FROM purchase ORDER BY item", "-c", add("'kept: after it'"), "-c", "COMMIT")
}

func pgxIdioms(t *testing.T, d *dev) (printed string) {
	const add = "INSERT INTO purchase (item) VALUES ($1) RETURNING item"
	ctx := t.Context()
	c, err := pgx.Connect(ctx, d.url())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close(context.Background())
	send := func(items ...any) error {
		var b pgx.Batch
		for _, item := range items {
			b.Queue(add, item)
		}
		results := c.SendBatch(ctx, &b)
		for range items {
			tag, err := results.Exec()
			printed += fmt.Sprintln(tag, err != nil)
		}
		return results.Close()
	}
	err = pgx.BeginFunc(ctx, c, func(tx pgx.Tx) error {
		var item string
		if err := tx.QueryRow(ctx, add, "kept: QueryRow").Scan(&item); err != nil {
			return err
		}
		_ = pgx.BeginFunc(ctx, tx, func(pgx.Tx) error { return send("undone: savepoint", nil) })
		_, err := tx.CopyFrom(ctx, pgx.Identifier{"purchase"}, []string{"item"},
			pgx.CopyFromRows([][]any{{"kept: copy"}}))
		if err != nil {
			return err
		}
		return send("kept: batch in a transaction")
	})
	if err != nil || send("kept: batch 1", "kept: batch 2") != nil ||
		send("undone: batch", nil) == nil {
		t.Errorf("%v\n%s", err, printed)
	}
	return printed
}
