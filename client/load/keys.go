package load

import (
	"context"
	"fmt"
	"hash/maphash"
	"slices"
	"strings"

	"weir/client/rows"
	"weir/internal/sqlquote"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// keySet remembers the primary keys of the rows of a file, to find duplicates before they are sent.
type keySet struct {
	schema   *rows.Schema
	limit    int
	lineWord string
	seeds    [2]maphash.Seed
	lines    map[[2]uint64]int // by a hash that is too long to collide
	key      []byte
}

// newKeySet returns a set of up to limit keys, or nil if there are none to remember.
func newKeySet(schema *rows.Schema, limit int, lineWord string) *keySet {
	if limit == 0 || !schema.IsTable() || len(schema.Relation.Key) == 0 {
		return nil
	}
	return &keySet{
		schema: schema, limit: limit, lineWord: lineWord, lines: map[[2]uint64]int{},
		seeds: [2]maphash.Seed{maphash.MakeSeed(), maphash.MakeSeed()},
	}
}

// add adds the key of a row. If an earlier row has the same key, it returns a message.
func (s *keySet) add(cols []*value.Vec, row, line int) string {
	s.key = s.key[:0]
	for _, i := range s.schema.Relation.Key {
		if cols[i].IsNull(row) { // the table fills it in or rejects it
			return ""
		}
		s.key = appendKeyPart(s.key, cols[i].Datum(row))
	}
	sum := [2]uint64{maphash.Bytes(s.seeds[0], s.key), maphash.Bytes(s.seeds[1], s.key)}
	if first, ok := s.lines[sum]; ok {
		return fmt.Sprintf("duplicate key %s, which %s %d has too; to keep the last row of each key, "+
			"use --on-conflict replace", keyText(s.schema, cols, row), s.lineWord, first)
	}
	if len(s.lines) < s.limit {
		s.lines[sum] = line
	}
	return ""
}

// appendKeyPart appends an encoding that is the same only for equal values.
func appendKeyPart(key []byte, d value.Datum) []byte {
	if d.Kind == value.Numeric {
		d.D = d.D.Trim()
	}
	return append(value.AppendText(key, d), 0)
}

// keyText formats the primary key of a row as PostgreSQL does: (id)=(1).
func keyText(schema *rows.Schema, cols []*value.Vec, row int) string {
	var names, values []string
	for _, i := range schema.Relation.Key {
		names = append(names, schema.Relation.Columns[i].Name)
		text := "null"
		if !cols[i].IsNull(row) {
			text = value.Format(cols[i].Datum(row))
		}
		values = append(values, text)
	}
	return "(" + strings.Join(names, ", ") + ")=(" + strings.Join(values, ", ") + ")"
}

// keysPerQuery is the number of keys that one query looks up.
const keysPerQuery = 1024

// takenKeys returns the rows of a chunk whose primary keys the table already has. It only saves
// transactions, so it gives up if the table cannot be read: the network then rejects those rows.
func (l *lane) takenKeys(ctx context.Context, schema *rows.Schema, c *chunk) map[int]bool {
	key, taken := schema.Relation.Key, map[int]bool{}
	if l.unreadable || l.config.Replace || !schema.IsTable() || len(key) == 0 {
		return taken
	}
	var sorted []int // by the first key column, so that each query scans its own range of the table
	for row := range c.ends {
		if !slices.ContainsFunc(key, func(i int) bool { return c.cols[i].IsNull(row) }) {
			sorted = append(sorted, row)
		}
	}
	first := c.cols[key[0]]
	slices.SortFunc(sorted, func(a, b int) int { return first.CompareAt(a, first, b) })
	for part := range slices.Chunk(sorted, keysPerQuery) {
		query, byKey := keyQuery(l.config.Relation, schema, c.cols, part)
		res, err := l.client.Query(ctx, query)
		if err != nil {
			l.unreadable = true
			return taken
		}
		for _, found := range res.Rows {
			var encoded []byte
			for i, text := range found {
				if d, err := value.ParseLossless(*text, schema.Types[key[i]]); err == nil {
					encoded = appendKeyPart(encoded, d)
				}
			}
			for _, row := range byKey[string(encoded)] {
				taken[row] = true
			}
		}
	}
	return taken
}

// keyQuery returns a query for those keys of some rows that a table has, and the rows of each
// encoded key. The rows must be sorted by the first key column.
func keyQuery(
	table string, schema *rows.Schema, cols []*value.Vec, sorted []int,
) (query string, byKey map[string][]int) {
	key := schema.Relation.Key
	literal := func(column, row int) string {
		text := value.Format(cols[column].Datum(row))
		return sqlquote.Literal(text) + "::" + typeName(schema.Types[column])
	}
	names, tuples := make([]string, len(key)), make([]string, len(sorted))
	for i, column := range key {
		names[i] = parse.QuoteIdent(schema.Relation.Columns[column].Name)
	}
	byKey = map[string][]int{}
	for n, row := range sorted {
		var encoded []byte
		literals := make([]string, len(key))
		for i, column := range key {
			encoded, literals[i] = appendKeyPart(encoded, cols[column].Datum(row)), literal(column, row)
		}
		tuples[n] = "(" + strings.Join(literals, ", ") + ")"
		byKey[string(encoded)] = append(byKey[string(encoded)], row)
	}
	return fmt.Sprintf("SELECT %s FROM %s WHERE %s BETWEEN %s AND %s AND (%[1]s) IN (VALUES %[6]s)",
		strings.Join(names, ", "), quoteRelation(table), names[0], literal(key[0], sorted[0]),
		literal(key[0], sorted[len(sorted)-1]), strings.Join(tuples, ", ")), byKey
}
