package programs

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// prismaProject returns a folder with the first schema, and a function that runs Prisma in it.
func prismaProject(t *testing.T, d *dev, modules string) (string, func(command string) string) {
	dir := t.TempDir()
	err := errors.Join(os.CopyFS(dir, os.DirFS("testdata/prisma")),
		os.Symlink(modules, filepath.Join(dir, "node_modules")))
	if err != nil {
		t.Fatal(err)
	}
	return dir, func(command string) string {
		return d.output(t, dir, "env", append([]string{
			"CHECKPOINT_DISABLE=1", "PRISMA_HIDE_UPDATE_MESSAGE=1", "node_modules/.bin/prisma",
		}, strings.Fields(command)...)...)
	}
}

// TestPrismaShadowDatabase runs migrate dev, which creates and drops two databases.
func TestPrismaShadowDatabase(t *testing.T) {
	modules := filepath.Join(installed(t, "prisma"), "node_modules")
	d := startDev(t)
	_, prisma := prismaProject(t, d, modules)
	if out := prisma("migrate dev --name a --skip-generate"); !strings.Contains(out, "now in sync") {
		t.Error(out)
	}
	d.expect(t, `SELECT count(*) FROM "User"`, "0")
	d.expect(t, "SELECT database FROM weir_databases", "")
}

// TestPrisma deploys two migrations, checks that the database then equals the schema, derives the
// schema from the catalogs, and runs the queries of Prisma's tutorial.
func TestPrisma(t *testing.T) {
	modules := filepath.Join(installed(t, "prisma"), "node_modules")
	expectSameOutput(t, func(d *dev) string {
		dir, prisma := prismaProject(t, d, modules)
		if err := os.MkdirAll(filepath.Join(dir, "migrations", "1"), 0o700); err != nil {
			t.Fatal(err)
		}
		const diff = "migrate diff --script --to-schema-datamodel schema.prisma "
		prisma(diff + "--from-empty --output migrations/1/migration.sql")
		out := prisma("migrate deploy")
		d.run(t, dir, "sh", "-c",
			"cp schema.prisma first.prisma && cat second.prisma >>schema.prisma && mkdir migrations/2")
		prisma(diff + "--from-schema-datamodel first.prisma --output migrations/2/migration.sql")
		out += prisma("migrate deploy") + prisma("migrate status")
		if again := prisma("db push"); !strings.Contains(again, "already in sync") {
			t.Errorf("the second run has found a difference:\n%s", again)
		}
		// The catalogs show a default with the scale of its column, and PostgreSQL's as it was written.
		pulled := strings.Replace(prisma("db pull --print"), "1.5"+strings.Repeat("0", 29), "1.5", 1)
		return out + pulled + d.output(t, dir, "node", "queries.js")
	})
}
