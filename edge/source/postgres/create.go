package postgres

import (
	"fmt"
	"strings"

	"weir/client"
	"weir/internal/sqlquote"
	"weir/stream/value"
)

// createTable returns the statement that creates the table in the network.
func (t *table) createTable() string {
	var lines []string
	for _, c := range t.columns {
		line := sqlquote.Ident(c.Name) + " " + weirType(c.Type)
		if c.NotNull {
			line += " NOT NULL"
		}
		lines = append(lines, line)
	}
	return fmt.Sprintf("CREATE TABLE %s (%s, PRIMARY KEY (%s))", relationSQL(t.name),
		strings.Join(lines, ", "), identList(t.newKey()))
}

// weirType returns a Weir type that holds all values of a PostgreSQL type. A type that Weir
// supports, including inet, maps to itself, without its modifier if Weir does not accept that. oid
// maps to bigint. All other types, such as enums and ranges, map to text in PostgreSQL's output
// format.
func weirType(name string) string {
	if name == "box[]" { // its elements are separated by semicolons
		return "text"
	}
	if elem, ok := strings.CutSuffix(name, "[]"); ok {
		return weirType(elem) + "[]"
	}
	if t, err := client.ParseType(name); err == nil && onEveryNetwork(t) {
		return name
	}
	bare, rest, _ := strings.Cut(name, "(")
	if _, suffix, ok := strings.Cut(rest, ")"); ok { // as in timestamp(3) without time zone
		bare += suffix
	}
	switch bare = strings.TrimSpace(bare); {
	case bare == "oid":
		return "bigint"
	case strings.HasPrefix(bare, "interval"):
		return "interval"
	}
	if t, err := client.ParseType(bare); err == nil && onEveryNetwork(t) {
		return bare
	}
	return "text"
}

// onEveryNetwork reports whether a column can have a type under every protocol version.
func onEveryNetwork(t value.Type) bool {
	return t.Kind != value.Record && !t.Kind.Ranged() && !t.HasWideModifier()
}
