package replication

import (
	"cmp"
	"regexp"
	"slices"

	"weir/stream/sql/parse"
)

// publicationTablesCall matches a call of pg_get_publication_tables in FROM, by which subscriptions
// look up column lists and row filters. Weir has no function that returns rows of several columns,
// so the call is rewritten to an equivalent subquery.
var publicationTablesCall = regexp.MustCompile(`(?i)\b(from|join|lateral)(\s+)(?:pg_catalog\.)?` +
	`pg_get_publication_tables\s*\(([^()]*)\)`)

// publicationTablesQuery is the replacement subquery. All columns and rows are always published.
const publicationTablesQuery = `$1$2(SELECT c.oid AS relid, ` +
	`ARRAY(SELECT a.attnum FROM pg_catalog.pg_attribute a ` +
	`WHERE a.attrelid = c.oid AND a.attnum > 0 ORDER BY 1) AS attrs, NULL::text AS qual ` +
	`FROM pg_catalog.pg_publication_tables t ` +
	`JOIN pg_catalog.pg_namespace n ON n.nspname = t.schemaname ` +
	`JOIN pg_catalog.pg_class c ON c.relnamespace = n.oid AND c.relname = t.tablename ` +
	`WHERE t.pubname = $3)`

// rewritePublicationTables replaces the calls of pg_get_publication_tables in text. It skips
// matches inside strings and comments.
func rewritePublicationTables(text string) (string, error) {
	matches := publicationTablesCall.FindAllStringSubmatchIndex(text, -1)
	if matches == nil {
		return text, nil
	}
	toks, err := parse.Tokens(text)
	var out []byte
	at := 0
	for _, m := range matches {
		_, found := slices.BinarySearchFunc(toks, m[0], func(t parse.Token, at int) int {
			return cmp.Compare(t.Start, at)
		})
		if found {
			out = publicationTablesCall.ExpandString(append(out, text[at:m[0]]...), publicationTablesQuery,
				text, m)
			at = m[1]
		}
	}
	return string(append(out, text[at:]...)), err
}
