package migrate

import (
	"strings"
	"testing"

	"weir/client/api"
)

// FuzzSourceFile checks that any file is read without a panic, and that each statement is on a line
// of the file.
func FuzzSourceFile(f *testing.F) {
	f.Add("-- a\nCREATE TABLE IF NOT EXISTS s.\"T\" (id int);\n" +
		"CREATE OR REPLACE MATERIALIZED VIEW v FROM WINDOW w = '2026-01-01' AS SELECT 1")
	f.Add("ALTER TABLE ONLY t RENAME COLUMN a TO b; ALTER FUNCTION f(int) SET SCHEMA s;\n" +
		"ALTER TYPE e RENAME VALUE 'a' TO 'b'")
	f.Add("CREATE SCHEMA s; CREATE FUNCTION f() RETURNS int LANGUAGE sql AS $$ SELECT 1; $$")
	f.Fuzz(func(t *testing.T, text string) {
		file := api.SourceFile{Path: "a.sql", Text: text}
		statements, _ := parseFile(file, "public", "")
		for _, s := range statements {
			if s.line < 1 || s.line > 1+strings.Count(text, "\n") {
				t.Errorf("%q is on line %d", s.raw.Text, s.line)
			}
		}
		renames, err := parseRenames(&file, "public", "")
		if err == nil && len(renames) != len(statements) {
			t.Errorf("%d statements give %d renames", len(statements), len(renames))
		}
	})
}
