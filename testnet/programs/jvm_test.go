package programs

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// java runs a source file of testdata/jvm in dir, with the JDBC URL as its first argument.
func (d *dev) java(t *testing.T, dir, file string, args ...string) string {
	t.Helper()
	source, err := filepath.Abs(filepath.Join("testdata", "jvm", file))
	if err != nil {
		t.Fatal(err)
	}
	return d.output(t, dir, "java", append([]string{
		"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", filepath.Join(installed(t, "jvm"), "*"),
		source, "jdbc:postgresql://127.0.0.1:" + d.port + "/weir?user=weir",
	}, args...)...)
}

func TestJDBCMetadata(t *testing.T) {
	installed(t, "jvm")
	expectSameOutput(t, func(d *dev) string { return d.java(t, ".", "Metadata.java") })
}

func TestHibernate(t *testing.T) {
	installed(t, "jvm")
	d := startDev(t)
	const times = "2024-02-29T12:00, 2023-11-14T22:13:20Z, [1, 2], [a, b]"
	want := "[[First, 1, 3.00, SCIENCE, " + times + "], " +
		"[Volume 2, 0, 5.00, NOVEL, " + times + "]]\n" +
		"[[Ann, 2, 8.00]]\n[[Volume 2, 2002, 1]]\n[[Ann, 1]]\n[[2, 0]]\n"
	if got := d.java(t, ".", "HibernateTutorial.java"); got != want {
		t.Errorf("got:\n%swant:\n%s", got, want)
	}
	// The updates have recognised the existing foreign keys, and added the new one once.
	d.expect(t, `SELECT conrelid::regclass::text, count(*) FROM pg_constraint WHERE contype = 'f'
		GROUP BY 1 ORDER BY 1`, "author_aliases|1\nbook|1\nbook_tag|2\nreview|1")
}

func TestFlyway(t *testing.T) {
	installed(t, "jvm")
	d := startDev(t)
	const (
		migrate = "migrated 5\nmigrated 0\n"
		rest    = "1 Create person table SUCCESS\n2 Add people SUCCESS\n3 Add pets SUCCESS\n" +
			"4 Audit people SUCCESS\nnull People view SUCCESS\npending 5\nmigrated 5\n"
		want = migrate + rest + migrate + "null << Flyway Schema Creation >> SUCCESS\n" + rest
	)
	if got := d.java(t, filepath.Join("testdata", "jvm"), "FlywayTutorial.java"); got != want {
		t.Errorf("got:\n%swant:\n%s", got, want)
	}
	d.expect(t, "SELECT count(*), (SELECT count FROM app.pets) FROM public.people", "3|1")
	d.expect(t, "SELECT name FROM app.person WHERE updated_at IS NOT NULL", "Dr. Foo")
	d.expect(t, "SELECT op, old_row->>'name', new_row->>'name' FROM app.audit",
		"UPDATE|Mr. Foo|Dr. Foo")
}

func TestLiquibase(t *testing.T) {
	installed(t, "jvm")
	d, dir := startDev(t), t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(filepath.Join("testdata", "jvm", "liquibase"))); err != nil {
		t.Fatal(err)
	}
	const own, generated = " --changelog-file=changelog.yaml", " --changelog-file=all.postgresql.sql"
	steps := [][2]string{
		{"update" + own, "Run:                          3"},
		{"update" + own, "Previously run:               3"},
		{"rollback-count 2" + own, ""},
		{"status" + own, "2 changesets have not been applied"},
		{"update" + own, "Run:                          2"},
		{"execute-sql --sql-file=audited.sql", "UPDATE | Anne |"},
		{"snapshot", "person_company"},
		{"generate-changelog" + generated, ""},
		{"drop-all", ""},
		{"update" + generated, "Previously run:               0"},
	}
	var commands []string
	for _, s := range steps {
		commands = append(commands, s[0])
	}
	outputs := strings.Split(d.java(t, dir, "LiquibaseTutorial.java", commands...), "$ ")[1:]
	for i, s := range steps {
		if !strings.Contains(outputs[i], s[1]) {
			t.Errorf("no %q in the output of %s", s[1], outputs[i])
		}
	}
	// The generated changelog has restored the schema, without the rows.
	d.exec(t, "INSERT INTO company (id) VALUES (1)")
	d.exec(t, "INSERT INTO person (name, company) VALUES ('Bo', 1)")
	d.expect(t, "SELECT name, nextval('tickets') FROM names", "Bo|100")
	d.exec(t, "DELETE FROM company")
	d.expect(t, "SELECT count(*) FROM person", "0")
}
