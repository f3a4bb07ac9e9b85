package load_test

import (
	"strings"
	"testing"

	"weir/client/api"
	"weir/client/rows"
	"weir/stream/value"
)

// readings is the schema of most tests.
const readings = "id bigint not null, name text, at timestamp without time zone, " +
	"price numeric(10,2)"

// schemaOf returns the schema for a column list such as "id bigint, name text".
func schemaOf(t testing.TB, columns string) *rows.Schema {
	t.Helper()
	rel := api.Relation{Name: "r"}
	for _, c := range strings.Split(columns, ", ") {
		name, typ, _ := strings.Cut(c, " ")
		typ, notNull := strings.CutSuffix(typ, " not null")
		rel.Columns = append(rel.Columns, api.RelationColumn{Name: name, Type: typ, NotNull: notNull})
	}
	s, err := rows.NewSchema(&rel)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// readAll reads a source to its end, and formats it with | between values and ; after each row.
func readAll(s *rows.Schema, src rows.Source) (string, error) {
	var b strings.Builder
	for {
		cols := s.NewColumns(8)
		n, err := src.Fill(cols, 8)
		for i := range n {
			for c, col := range cols {
				if c > 0 {
					b.WriteString("|")
				}
				if d := col.Datum(i); d.IsNull() {
					b.WriteString("null")
				} else {
					b.WriteString(value.Format(d))
				}
			}
			b.WriteString(";")
		}
		if n == 0 || err != nil {
			return b.String(), err
		}
	}
}
