package pgcatalog

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"weir/stream/sql/parse"
)

// This file rewrites introspection queries into SQL that the binder supports. It handles the SHOW
// commands of other streaming databases, and SQL constructs that occur only in clients' queries
// over PostgreSQL's catalogs.
//
// The rewriting is purely textual and does not consult the catalog. Most queries are left
// unchanged.

// commandRewrite maps a command that Weir's grammar lacks to an equivalent query.
type commandRewrite struct {
	pattern *regexp.Regexp
	query   string
}

// commandRewrites covers the commands of RisingWave, Materialize and Flink. $1 is a name, which may
// be quoted.
var commandRewrites = []commandRewrite{
	{commandPattern(`SHOW\s+TABLES`), `SELECT tablename AS name FROM pg_catalog.pg_tables ` +
		inSearchPath + `GROUP BY 1 ORDER BY 1`},
	{commandPattern(`SHOW\s+MATERIALIZED\s+VIEWS`), materializedViews + `GROUP BY 1 ORDER BY 1`},
	{commandPattern(`SHOW\s+VIEWS`), materializedViews +
		`UNION SELECT viewname FROM pg_catalog.pg_views ` + inSearchPath + `ORDER BY 1`},
	{
		commandPattern(`SHOW\s+(?:SOURCES|STREAMS)`),
		`SELECT relname AS name FROM pg_catalog.pg_class ` +
			`WHERE weir_kind(oid, relkind) = 'stream' AND pg_table_is_visible(oid) ORDER BY 1`,
	},
	{
		commandPattern(`(?:DESCRIBE|DESC|SHOW\s+COLUMNS\s+FROM)\s+` + namePattern),
		`SELECT a.attname AS name, ` +
			`format_type(a.atttypid, a.atttypmod) AS type, NOT a.attnotnull AS nullable ` +
			`FROM pg_catalog.pg_attribute a WHERE a.attrelid = '$1'::regclass ORDER BY a.attnum`,
	},
	{
		commandPattern(`SHOW\s+INDEX(?:ES)?\s+(?:FROM|ON)\s+` + namePattern),
		`SELECT c.relname AS name, ` +
			`pg_get_indexdef(i.indexrelid) AS definition FROM pg_catalog.pg_index i JOIN ` +
			`pg_catalog.pg_class c ON c.oid = i.indexrelid WHERE i.indrelid = '$1'::regclass ORDER BY 1`,
	},
	{
		commandPattern(`SHOW\s+CREATE\s+(?:TABLE|SOURCE|STREAM|VIEW|MATERIALIZED\s+VIEW)\s+` +
			namePattern),
		`SELECT '$1' AS name, weir_statement('$1'::regclass) AS create_sql`,
	},
}

const (
	inSearchPath      = `WHERE schemaname = ANY (current_schemas(false)) `
	materializedViews = `SELECT matviewname AS name FROM pg_catalog.pg_matviews ` + inSearchPath
)

const namePattern = `((?:(?:\w+|"[^"']+")\.)?(?:\w+|"[^"']+"))`

// commandPattern compiles a case-insensitive pattern that must match the entire text.
func commandPattern(pattern string) *regexp.Regexp {
	return regexp.MustCompile(`(?i)^\s*` + pattern + `\s*;?\s*$`)
}

// optionsToTable matches a function that lists the options of objects that Weir lacks. It is
// replaced by an empty relation.
var optionsToTable = regexp.MustCompile(`\b(pg_options_to_table)\([\w.]*\)`)

// pg_listening_channels returns rows, whereas the session provides its channels as an array. The
// result column is named after the function unless the query gives it an alias.
var (
	listeningChannels = regexp.MustCompile(
		`(?i)\b(?:pg_catalog\.)?pg_listening_channels\(\s*\)`)
	unaliasedListeningChannels = regexp.MustCompile(
		listeningChannels.String() + `(\s*(?:$|[;,)]|(?:FROM|WHERE|ORDER|LIMIT)\b))`)
)

// partitionAncestors matches a call in psql's query for triggers. Weir has no partitions.
var partitionAncestors = regexp.MustCompile(
	`pg_catalog\.pg_partition_ancestors\([\w.]+\)\s+WITH\s+ORDINALITY`)

// typnameInitial matches a subscript for the first byte of a name, which PostgreSQL treats as an
// array of bytes.
var typnameInitial = regexp.MustCompile(`\b(typname)\[0\]`)

// relkindCase matches the expression with which psql's listings name the kind of a relation. Weir
// has more kinds than relkind has letters.
var relkindCase = regexp.MustCompile(`(?s)CASE c\.relkind\s+WHEN 'r' THEN .*?\sEND as "Type"`)

// psql's \gdesc query relies on VALUES returning its rows in order, which Weir does not guarantee.
var (
	gdesc    = regexp.MustCompile(`^SELECT name AS "[^"]*", pg_catalog\.format_type\(tp, tpm\)`)
	gdescRow = regexp.MustCompile(`\('(?:[^']|'')*',\s*'\d+'::pg_catalog\.oid,`)
)

// orderGdescRows numbers the rows of the VALUES list and sorts by those numbers.
func orderGdescRows(text string) string {
	n := 0
	text = gdescRow.ReplaceAllStringFunc(text, func(row string) string {
		n++
		return "(" + strconv.Itoa(n) + "," + row[1:]
	})
	return strings.Replace(text, " s(name, tp, tpm)", " s(n, name, tp, tpm) ORDER BY n", 1)
}

// maxCommandLength is the length below which a text is compared with commandRewrites.
const maxCommandLength = 200

// mayBeCommand is a fast prefilter for commandRewrites, which all begin with SHOW or DESC.
func mayBeCommand(text string) bool {
	text = strings.TrimLeft(text, " \t\n\f\r`")
	return len(text) >= 4 && (strings.EqualFold(text[:4], "SHOW") ||
		strings.EqualFold(text[:4], "DESC"))
}

// Plain applies this file's rewrites to a query text. Most texts are returned unchanged.
func Plain(text string) string {
	if len(text) < maxCommandLength && mayBeCommand(text) {
		command := text
		if !strings.Contains(text, `"`) { // a plain name means the same in backticks
			command = strings.ReplaceAll(text, "`", "")
		}
		for _, p := range commandRewrites {
			if p.pattern.MatchString(command) {
				return p.pattern.ReplaceAllString(command, p.query)
			}
		}
	}
	if strings.HasPrefix(text, "SELECT name AS ") && gdesc.MatchString(text) {
		return orderGdescRows(text)
	}
	if strings.Contains(text, "typeinfo_tree") && asyncpgTypeQuery.MatchString(text) {
		return asyncpgTypeQuery.ReplaceAllString(text, asyncpgTypeReplacement)
	}
	if strings.Contains(text, "pg_") { // skip the regular expressions for ordinary queries
		text = replaceInCode(optionsToTable, text, "$1")
		text = replaceInCode(unaliasedListeningChannels, text,
			"unnest(pg_weir_channels()) AS pg_listening_channels$1")
		text = replaceInCode(listeningChannels, text, "unnest(pg_weir_channels())")
		text = replaceInCode(partitionAncestors, text, "(VALUES (0, 0))")
		text = replaceInCode(relkindCase, text, `weir_kind(c.oid, c.relkind) as "Type"`)
		text = replaceInCode(typnameInitial, text, "left($1, 1)")
	}
	return text
}

// findInCode is like FindAllStringSubmatchIndex, but returns only the matches that begin at a
// token, and so none inside a string, a quoted name or a comment.
func findInCode(pattern *regexp.Regexp, text string) [][]int {
	matches := pattern.FindAllStringSubmatchIndex(text, -1)
	if matches == nil {
		return nil
	}
	toks, _ := parse.Tokens(text) // the parser reports the error
	return slices.DeleteFunc(matches, func(m []int) bool {
		_, ok := slices.BinarySearchFunc(toks, m[0],
			func(t parse.Token, at int) int { return t.Start - at })
		return !ok
	})
}

// replaceInCode is like ReplaceAllString for the matches of findInCode.
func replaceInCode(pattern *regexp.Regexp, text, template string) string {
	var out []byte
	at := 0
	for _, m := range findInCode(pattern, text) {
		out, at = pattern.ExpandString(append(out, text[at:m[0]]...), template, text, m), m[1]
	}
	return string(out) + text[at:]
}

// asyncpg looks up unknown types and all their component types with a recursive query over pg_type.
// Its recursion is correlated, which Weir does not support. This query returns the same types.
var (
	asyncpgTypeQuery = regexp.MustCompile(`(?s)^\s*WITH RECURSIVE typeinfo_tree\(.*?` +
		`ti\.oid = any\(([^()]*)\).*\stypeinfo_tree\s+ORDER BY\s+depth DESC\s*;?\s*$`)
	asyncpgTypeReplacement = `WITH RECURSIVE parts AS (SELECT t.oid AS whole, a.atttypid AS part ` +
		`FROM pg_type t JOIN pg_attribute a ON a.attrelid = t.typrelid UNION ALL ` +
		`SELECT oid, typelem + typbasetype FROM pg_type WHERE typelem + typbasetype > 0), ` +
		`tree (oid, depth) AS (SELECT oid, 0 FROM pg_type WHERE oid = ANY($1) UNION ` +
		`SELECT part, depth + 1 FROM tree JOIN parts ON whole = oid) ` +
		`SELECT t.oid, n.nspname AS ns, t.typname AS name, t.typtype AS kind, ` +
		`nullif(t.typbasetype, 0) AS basetype, t.typelem AS elemtype, ',' AS elemdelim, ` +
		`NULL::int8 AS range_subtype, a.attrtypoids, a.attrnames, tree.depth, ` +
		`NULL::text AS basetype_name, t.typelem::regtype AS elemtype_name, ` +
		`NULL::text AS range_subtype_name FROM tree JOIN pg_type t ON t.oid = tree.oid ` +
		`JOIN pg_namespace n ON n.oid = t.typnamespace LEFT JOIN (SELECT attrelid, ` +
		`array_agg(atttypid ORDER BY attnum) AS attrtypoids, ` +
		`array_agg(attname::text ORDER BY attnum) AS attrnames FROM pg_attribute GROUP BY attrelid) a ` +
		`ON a.attrelid = t.typrelid ORDER BY depth DESC`
)
