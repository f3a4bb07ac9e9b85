package bind_test

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"
	"testing"

	"weir/protocol"
	"weir/stream/sql"
	"weir/stream/sql/parse"
)

// TestRefusalsHaveHints finds calls of unsupported with an empty hint.
func TestRefusalsHaveHints(t *testing.T) {
	files, _ := filepath.Glob("../*/*.go")
	set, calls := token.NewFileSet(), 0
	for _, name := range files {
		if filepath.Base(name) == "dml_copy.go" {
			continue // its refusals are those of frozen versions
		}
		file, err := parser.ParseFile(set, name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(n ast.Node) bool {
			call, ok := n.(*ast.CallExpr)
			if !ok {
				return true
			}
			if f, ok := call.Fun.(*ast.SelectorExpr); ok && f.Sel.Name == "unsupported" {
				calls++
				if hint, ok := call.Args[len(call.Args)-1].(*ast.BasicLit); ok && hint.Value == `""` {
					t.Errorf("%s: the refusal names no alternative", set.Position(call.Pos()))
				}
			}
			return true
		})
	}
	if calls < 300 {
		t.Errorf("only %d refusals were found", calls)
	}
}

// namedRefusals has a statement on each line, then its SQLSTATE, and words of its message and hint.
const namedRefusals = `
SELECT JSON_VALUE('{}', '$.a') | 0A000 | JSON_VALUE | ->>
SELECT JSON_QUERY('{}', '$.a') | 0A000 | JSON_QUERY | jsonb_path_query_first
SELECT JSON_EXISTS('{}', '$.a') | 0A000 | JSON_EXISTS | jsonb_path_exists
SELECT JSON_OBJECT('a': 1) | 0A000 | JSON_OBJECT | jsonb_build_object
SELECT JSON_ARRAY(1) | 0A000 | JSON_ARRAY | jsonb_build_array
SELECT JSON_ARRAYAGG(id) FROM r | 0A000 | JSON_ARRAYAGG | jsonb_agg
SELECT JSON_OBJECTAGG(s: id) FROM r | 0A000 | JSON_OBJECTAGG | jsonb_object_agg
SELECT JSON_SCALAR(1) | 0A000 | JSON_SCALAR | to_jsonb
SELECT JSON_SERIALIZE('1') | 0A000 | JSON_SERIALIZE | text
SELECT s IS JSON FROM r | 0A000 | IS JSON | TRY_CAST
SELECT * FROM JSON_TABLE('[]', '$[*]' COLUMNS (a int)) j | 0A000 | JSON_TABLE | jsonb_to_recordset
SELECT pg_input_is_valid('1', 'int') | 42883 | pg_input_is_valid | TRY_CAST
SELECT xmlelement(name a) | 0A000 | XML | jsonb
SELECT * FROM r TABLESAMPLE SYSTEM (1) | 0A000 | TABLESAMPLE | random()
DELETE FROM r WHERE CURRENT OF c | 0A000 | CURRENT OF | primary key
SELECT round(1.5::float8, 2) | 42883 | round | round(x::numeric
CREATE TABLE p (a int) PARTITION BY RANGE (a) | 0A000 | partitioning | one table
CREATE TABLE p PARTITION OF r FOR VALUES IN (1) | 0A000 | partitioning | one table
ALTER TABLE r ATTACH PARTITION p DEFAULT | 0A000 | ATTACH PARTITION | one table
ALTER TABLE r DETACH PARTITION p | 0A000 | DETACH PARTITION | one table
CREATE TABLE p () INHERITS (r) | 0A000 | INHERITS | UNION ALL
ALTER TABLE r INHERIT p | 0A000 | INHERIT | UNION ALL
CREATE TABLE p (a tsvector) | 42704 | tsvector | Full-text search
SELECT to_tsvector('english', s) @@ to_tsquery('a') FROM r | 42883 | to_tsvector | Full-text search
SELECT s @@ pg_catalog.plainto_tsquery('a') FROM r | 42883 | plainto_tsquery | Full-text search
CREATE TEXT SEARCH CONFIGURATION c (COPY = english) | 0A000 | CREATE TEXT SEARCH | ILIKE
DROP TEXT SEARCH DICTIONARY d | 0A000 | DROP TEXT SEARCH | ILIKE
CREATE INDEX ON r USING gin (s) | 0A000 | gin | materialized view
CREATE TABLE p (a geography(Point, 4326)) | 42704 | geography | latitude
SELECT ST_MakePoint(1, 2) | 42883 | st_makepoint | latitude
CREATE TABLE p (a public.vector(3)) | 42704 | vector | real[]
ALTER EXTENSION vector UPDATE | 0A000 | ALTER EXTENSION | WebAssembly
DROP EXTENSION vector | 0A000 | DROP EXTENSION | WebAssembly
SELECT public.st_distance(1, 2) | 42883 | st_distance | latitude
SELECT s @@ 'a' FROM r | 42883 | @@ | Full-text search
SELECT '{1}'::real[] <-> '{2}'::real[] | 42883 | <-> | Distance
GRANT ALL ON LANGUAGE sql TO weir | 0A000 | GRANT ON LANGUAGE | relations
CREATE CAST (int AS text) WITH INOUT | 0A000 | CREATE CAST | function
CREATE EVENT TRIGGER e ON sql_drop EXECUTE FUNCTION f() | 0A000 | CREATE EVENT TRIGGER | joint role
CREATE FOREIGN DATA WRAPPER w | 0A000 | CREATE FOREIGN DATA WRAPPER | weir edge
`

func TestRefusalsNameFeatureAndAlternative(t *testing.T) {
	cat := newCatalog(t)
	if _, err := run(cat, "CREATE TABLE r (id int PRIMARY KEY, s text)", sql.Options{}); err != nil {
		t.Fatal(err)
	}
	for line := range strings.SplitSeq(strings.TrimSpace(namedRefusals), "\n") {
		c := strings.Split(line, " | ")
		_, err := run(cat, c[0], sql.Options{})
		var e *parse.Error
		if !errors.As(err, &e) {
			t.Errorf("%s: %v", c[0], err)
		} else if e.SQLState != c[1] || !strings.Contains(e.Message, c[2]) ||
			!strings.Contains(e.Hint, c[3]) {
			t.Errorf("%s: %v, with the hint %q", c[0], e, e.Hint)
		}
	}
}

// TestVersion3LacksExtendedArguments checks what the binder itself rejects, and that it does not
// choose the functions that accept more.
func TestVersion3LacksExtendedArguments(t *testing.T) {
	old := sql.Options{Rules: protocol.For(3)}
	for text, state := range map[string]string{
		"SELECT timestamptz '2026-05-01 12:00 MSK'":                                       "22007",
		"SELECT timestamptz '2026-05-01 12:00 GMT+2'":                                     "22023",
		"SELECT time '2026-05-01 12:00 Europe/Berlin'":                                    "0A000",
		"SET STATEMENT timezone = 'A3B,J60,J300' FOR SELECT 1":                            "22023",
		"SELECT jsonb_path_query('1', '$', silent => true)":                               "0A000",
		"SELECT jsonb_path_exists_tz('1', '$')":                                           "42883",
		"SELECT jsonb_path_exists('1', '$'::jsonpath)":                                    "42704",
		"SELECT REGEXP_EXTRACT('a', '(?=a)')":                                             "0A000",
		"CREATE MATERIALIZED VIEW v WITH (timezone = 'UTC +3') AS SELECT count(*) FROM r": "22023",
	} {
		for _, opts := range []sql.Options{old, {}} {
			cat := catalogUnder(t, opts.Rules)
			_, _ = run(cat, "CREATE TABLE r (id int PRIMARY KEY)", opts)
			raws, err := sql.ParseAs(text, opts)
			if err == nil {
				_, err = sql.Bind(raws[0], cat, opts)
			}
			var e *parse.Error
			if opts.Rules != old.Rules && err != nil ||
				opts.Rules == old.Rules && (!errors.As(err, &e) || e.SQLState != state) {
				t.Errorf("version %d: %s: %v", opts.Rules.Version(), text, err)
			}
		}
	}
}
