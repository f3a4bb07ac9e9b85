package programs

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
)

// TestDjango migrates the application of Django's tutorial forwards and backwards, uses its models
// and the admin site, and derives models from the catalogs.
func TestDjango(t *testing.T) {
	python := filepath.Join(installed(t, "django"), "bin", "python")
	tutorial, err := filepath.Abs("testdata/django/tutorial.py")
	if err != nil {
		t.Fatal(err)
	}
	expectSameOutput(t, func(d *dev) string {
		out := d.output(t, t.TempDir(), python, tutorial)
		if !strings.Contains(out, "No migrations to apply") {
			t.Errorf("the second run has found a difference:\n%s", out)
		}
		return out
	})
}

// TestDjangoTestRunner lets Django create and drop its test database.
func TestDjangoTestRunner(t *testing.T) {
	python := filepath.Join(installed(t, "django"), "bin", "python")
	d, dir := startDev(t), t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/django/runner")); err != nil {
		t.Fatal(err)
	}
	const test = "\"$0\" -m django test --settings settings --pythonpath . --noinput "
	for _, c := range []struct{ flags, want, left string }{
		{"--keepdb", "\nOK\n", "test_weir"},
		{"--keepdb", "Using existing test database", "test_weir"},
		{"", "Destroying old test database", ""},
		{"--parallel 2 || true", "without --parallel", "test_weir"},
	} {
		if out := d.run(t, dir, "sh", "-c", test+c.flags, python); !strings.Contains(out, c.want) {
			t.Errorf("test %s:\n%s", c.flags, out)
		}
		d.expect(t, "SELECT database FROM weir_databases", c.left)
	}
	d.expect(t, "SELECT tablename FROM pg_tables WHERE tablename LIKE 'auth%'", "")

	// Unlike in PostgreSQL, a session does not prevent the drop. It must not reach the successor.
	old, err := pgx.Connect(t.Context(), strings.TrimSuffix(d.url(), "weir")+"test_weir")
	if err != nil {
		t.Fatal(err)
	}
	defer old.Close(t.Context())
	d.exec(t, "DROP DATABASE test_weir")
	d.exec(t, "CREATE DATABASE test_weir")
	d.run(t, dir, "psql", "-Xd", "test_weir", "-c", "CREATE TABLE auth_user (a int)")
	if _, err := old.Exec(t.Context(), "INSERT INTO auth_group (name) VALUES ('a')"); err == nil {
		t.Error("a session of a dropped database can write")
	}
}
