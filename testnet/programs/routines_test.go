package programs

import (
	"path/filepath"
	"testing"
)

// script returns all that psql prints for files of testdata/routines.
func (d *dev) script(t *testing.T, files ...string) string {
	t.Helper()
	args := []string{"-XAq", "-v", "VERBOSITY=terse"}
	for _, name := range files {
		args = append(args, "-f", name+".sql")
	}
	return d.run(t, filepath.Join("testdata", "routines"), "psql", args...)
}

func TestPsqlDescribesRoutinesAndRunsMigrations(t *testing.T) {
	requirePsql(t)
	expectSameOutput(t, func(d *dev) string {
		return d.script(t, "schema", "catalogs", "migration", "migration")
	})
}

// A trigger that fired during a restore would leave its rows in the audit table.
func TestDumpRestoresRoutinesAndTriggers(t *testing.T) {
	requirePsql(t)
	weir, reference := startDev(t), startReference(t)
	dumps := map[*dev]string{}
	for _, d := range []*dev{weir, reference} {
		dumps[d] = filepath.Join(t.TempDir(), "dump")
		d.script(t, "schema")
		d.run(t, "", "pg_dump", "--format", "custom", "--file", dumps[d])
	}
	definitions, want := weir.schemaDump(t), reference.script(t, "use")
	// Only PostgreSQL makes this function depend on a table, which Weir's dump drops first.
	reference.run(t, "", "psql", "-Xc", "DROP FUNCTION bank.logged")
	for _, c := range []struct {
		name     string
		from, to *dev
	}{
		{"Weir to Weir", weir, weir},
		{"Weir to PostgreSQL", weir, reference},
		{"PostgreSQL to Weir", reference, weir},
	} {
		c.to.run(t, "", "pg_restore", "--exit-on-error", "--clean", "--if-exists", "-d", "weir",
			dumps[c.from])
		if got := c.to.script(t, "use"); got != want {
			t.Errorf("%s:\n%s\nwant:\n%s", c.name, got, want)
		}
		if c.from == c.to && weir.schemaDump(t) != definitions {
			t.Errorf("the original is\n%s\nand the copy is\n%s", definitions, weir.schemaDump(t))
		}
	}
}
