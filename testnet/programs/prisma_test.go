package programs

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestPrisma deploys two migrations, checks that the database then equals the schema, derives the
// schema from the catalogs, and runs the queries of Prisma's tutorial.
func TestPrisma(t *testing.T) {
	modules := filepath.Join(installed(t, "prisma"), "node_modules")
	expectSameOutput(t, func(d *dev) string {
		dir := t.TempDir()
		err := errors.Join(os.CopyFS(dir, os.DirFS("testdata/prisma")),
			os.Symlink(modules, filepath.Join(dir, "node_modules")),
			os.MkdirAll(filepath.Join(dir, "migrations", "1"), 0o700))
		if err != nil {
			t.Fatal(err)
		}
		prisma := func(command string) string {
			return d.output(t, dir, "env", append([]string{
				"CHECKPOINT_DISABLE=1", "PRISMA_HIDE_UPDATE_MESSAGE=1", "node_modules/.bin/prisma",
			}, strings.Fields(command)...)...)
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
