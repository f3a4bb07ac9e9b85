package pgcatalog

import (
	"regexp"
	"strconv"
	"strings"
)

// FORMER PACKAGE phrase says what clients ask about a server in words that can be bound: commands
// of other systems, and forms of SQL that only questions about PostgreSQL's catalog have.
//
// It changes texts by their shape alone, and knows no catalog. Most texts stay as they are.

// phrase is a way to ask that has no grammar here and says the same as a query.
type phrase struct {
	asked *regexp.Regexp
	plain string
}

// phrases are those of RisingWave, Materialize and Flink. $1 is a name, quoted or not.
var phrases = []phrase{
	{shown(`SHOW\s+TABLES`), `SELECT tablename AS name FROM pg_catalog.pg_tables ` +
		`WHERE schemaname = 'public' ORDER BY 1`},
	{
		shown(`SHOW\s+(?:MATERIALIZED\s+)?VIEWS`),
		`SELECT matviewname AS name FROM pg_catalog.pg_matviews ORDER BY 1`,
	},
	{shown(`SHOW\s+(?:SOURCES|STREAMS)`), `SELECT tablename AS name FROM pg_catalog.pg_tables ` +
		`WHERE NOT hasindexes ORDER BY 1`},
	{shown(`(?:DESCRIBE|DESC|SHOW\s+COLUMNS\s+FROM)\s+` + aName), `SELECT a.attname AS name, ` +
		`format_type(a.atttypid, a.atttypmod) AS type, NOT a.attnotnull AS nullable ` +
		`FROM pg_catalog.pg_attribute a WHERE a.attrelid = '$1'::regclass ORDER BY a.attnum`},
	{shown(`SHOW\s+INDEX(?:ES)?\s+(?:FROM|ON)\s+` + aName), `SELECT c.relname AS name, ` +
		`pg_get_indexdef(i.indexrelid) AS definition FROM pg_catalog.pg_index i JOIN ` +
		`pg_catalog.pg_class c ON c.oid = i.indexrelid WHERE i.indrelid = '$1'::regclass ORDER BY 1`},
	{
		shown(`SHOW\s+CREATE\s+(?:TABLE|SOURCE|STREAM|VIEW|MATERIALIZED\s+VIEW)\s+` + aName),
		`SELECT '$1' AS name, weir_statement('$1'::regclass) AS create_sql`,
	},
}

const aName = `((?:public\.)?(?:\w+|"[^"']+"))`

// shown matches a whole text that asks for something.
func shown(pattern string) *regexp.Regexp {
	return regexp.MustCompile(`(?i)^\s*` + pattern + `\s*;?\s*$`)
}

// JDBC asks for primary keys and indexes with a function that gives records, for which there is a
// plainer way to say the same.
var (
	place   = regexp.MustCompile(`\(information_schema\._pg_expandarray\(([\w.]+)\)\)\.n`)
	members = regexp.MustCompile(`information_schema\._pg_expandarray\(([\w.]+)\)`)
	member  = regexp.MustCompile(`\((\w+\.KEYS)\)\.x`)
)

// options is a function that gives the options of what Weir does not have, as a relation without
// rows.
var options = regexp.MustCompile(`\b(pg_options_to_table)\([\w.]*\)`)

// The session has an array of the channels on which it listens, where PostgreSQL's function gives
// rows; their column has its name unless the text gives another.
var (
	channels      = regexp.MustCompile(`(?i)\b(?:pg_catalog\.)?pg_listening_channels\(\s*\)`)
	namedChannels = regexp.MustCompile(
		channels.String() + `(\s*(?:$|[;,)]|(?:FROM|WHERE|ORDER|LIMIT)\b))`)
)

// ancestors are those of a partition, which psql asks for with triggers; there are neither.
var ancestors = regexp.MustCompile(
	`pg_catalog\.pg_partition_ancestors\([\w.]+\)\s+WITH\s+ORDINALITY`)

// initial is the first byte of a name, which PostgreSQL sees as an array of them.
var initial = regexp.MustCompile(`\b(typname)\[0\]`)

// psql's listings say what a relation is by PostgreSQL's letters, of which there are fewer than
// kinds here.
var kindAsked = regexp.MustCompile(`(?s)CASE c\.relkind\s+WHEN 'r' THEN .*?\sEND as "Type"`)

// psql's \gdesc asks for the types of columns in the order of VALUES, which a query does not keep.
var (
	gdesc         = regexp.MustCompile(`^SELECT name AS "[^"]*", pg_catalog\.format_type\(tp, tpm\)`)
	rewriteColumn = regexp.MustCompile(`\('(?:[^']|'')*',\s*'\d+'::pg_catalog\.oid,`)
)

// inOrder numbers the rows of VALUES and sorts by the numbers.
func inOrder(text string) string {
	n := 0
	text = rewriteColumn.ReplaceAllStringFunc(text, func(row string) string {
		n++
		return "(" + strconv.Itoa(n) + "," + row[1:]
	})
	return strings.Replace(text, " s(name, tp, tpm)", " s(n, name, tp, tpm) ORDER BY n", 1)
}

// longestPhrase bounds the texts that are compared with phrases.
const longestPhrase = 200

// rewritePlain returns what a text asks in words that can be bound; most texts stay as they are.
func rewritePlain(text string) string {
	if len(text) < longestPhrase {
		for _, p := range phrases {
			if p.asked.MatchString(text) {
				return p.asked.ReplaceAllString(text, p.plain)
			}
		}
	}
	if gdesc.MatchString(text) {
		return inOrder(text)
	}
	if madeOf.MatchString(text) {
		return madeOf.ReplaceAllString(text, types)
	}
	if strings.Contains(text, "pg_") { // most texts are long and ask nothing
		text = options.ReplaceAllString(text, "$1")
		text = namedChannels.ReplaceAllString(text,
			"unnest(pg_weir_channels()) AS pg_listening_channels$1")
		text = channels.ReplaceAllString(text, "unnest(pg_weir_channels())")
		text = ancestors.ReplaceAllString(text, "(VALUES (0, 0))")
		text = kindAsked.ReplaceAllString(text, `weir_kind(c.oid, c.relkind) as "Type"`)
		text = initial.ReplaceAllString(text, "left($1, 1)")
	}
	if !members.MatchString(text) {
		return text
	}
	text = place.ReplaceAllString(text, "generate_subscripts($1, 1)")
	return member.ReplaceAllString(members.ReplaceAllString(text, "unnest($1)"), "$1")
}

// asyncpg asks for the types that it does not know, with all that they are made of, by a recursive
// query over pg_type. Types here are made of nothing but elements, which it knows.
var (
	madeOf = regexp.MustCompile(`(?s)^\s*WITH RECURSIVE typeinfo_tree\(.*?` +
		`ti\.oid = any\(([^()]*)\).*\stypeinfo_tree\s+ORDER BY\s+depth DESC\s*;?\s*$`)
	types = `SELECT t.oid, n.nspname AS ns, t.typname AS name, t.typtype AS kind, ` +
		`NULL::int8 AS basetype, t.typelem AS elemtype, ',' AS elemdelim, NULL::int8 AS range_subtype, ` +
		`NULL::text[] AS attrtypoids, NULL::text[] AS attrnames, 0 AS depth, ` +
		`NULL::text AS basetype_name, t.typelem::regtype AS elemtype_name, ` +
		`NULL::text AS range_subtype_name FROM pg_type t JOIN pg_namespace n ON n.oid = t.typnamespace ` +
		`WHERE t.oid = ANY($1)`
)
