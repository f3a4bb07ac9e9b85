package postgres

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pglogrepl"

	"weir/client"
	"weir/client/detect"
	"weir/stream/row"
	"weir/stream/value"
)

// column is a column of a PostgreSQL table.
type column struct {
	name, typ string
	notNull   bool
	key       int // index in the primary key, or -1 if it is not a key column
}

// table is a PostgreSQL table and its replica in the network.
type table struct {
	name         string // qualified by the schema, unless that is public
	sql          string // quoted and qualified name
	oid          uint32
	partitioned  bool // the table is partitioned
	fullIdentity bool // REPLICA IDENTITY FULL
	columns      []column
	filter       string // row filter of the publication

	w           *client.Writer
	schema      *client.Schema
	position    client.Position // position committed to the network
	hasPosition bool            // the network has a position for this table
	seen        int64           // messages of the current transaction seen so far
	columnMap   []int           // network column for each column of a message
}

// mark returns the table's OID as a position mark. A recreated table has a different OID.
func (t *table) mark() []byte { return binary.BigEndian.AppendUint32(nil, t.oid) }

// copied reports whether the initial copy of the table is complete.
func (t *table) copied() bool {
	return t.hasPosition && t.position.Next > 0 && slices.Equal(t.position.Mark, t.mark())
}

// match maps the named PostgreSQL columns to the columns of the network's table.
func (t *table) match(names []string) error {
	t.columnMap = make([]int, len(names))
	for i, name := range names {
		if t.columnMap[i] = t.schema.Column(name); t.columnMap[i] < 0 {
			typ := "text"
			for _, c := range t.columns {
				if c.name == name {
					typ = weirType(c.typ)
				}
			}
			return fmt.Errorf("table %s has a column %q that the network's table lacks: run ALTER TABLE %s "+
				"ADD COLUMN %s %s there, with its DEFAULT if it has one", t.name, name, relationSQL(t.name),
				ident(name), typ)
		}
	}
	for _, k := range t.schema.Relation.Key {
		if !slices.Contains(t.columnMap, k) {
			return fmt.Errorf("column %q is in the key of the network's table %s, but the database does "+
				"not send it", t.schema.Relation.Columns[k].Name, t.name)
		}
	}
	return nil
}

// checkKey checks that the network's table has a primary key whose columns PostgreSQL sends for
// deleted rows.
func (t *table) checkKey() error {
	if t.schema.Relation.Kind != "table" || len(t.schema.Relation.Key) == 0 {
		return fmt.Errorf("%s of the network must be a table whose CREATE TABLE has the primary key",
			t.name)
	}
	for _, k := range t.schema.Relation.Key {
		name := t.schema.Relation.Columns[k].Name
		if !t.fullIdentity && !slices.ContainsFunc(t.columns, func(c column) bool {
			return c.name == name && c.key >= 0
		}) {
			return fmt.Errorf("column %q is in the key of the network's table %s, but not in that of the "+
				"database: make the keys the same, or run ALTER TABLE %s REPLICA IDENTITY FULL there", name,
				t.name, t.sql)
		}
	}
	return nil
}

// datum parses a value in PostgreSQL's text format. A nil text is NULL.
func (t *table) datum(at int, text []byte) (value.Datum, error) {
	if text == nil {
		return value.NullDatum, nil
	}
	rel := t.schema.Relation
	d, err := detect.Parse(rel.Storage, string(text), t.schema.Types[at])
	if err != nil {
		return d, fmt.Errorf("column %s of table %s: %.60q: %s", rel.Columns[at].Name, t.name, text,
			err.Msg)
	}
	return d, nil
}

// row parses a row in PostgreSQL's text format.
func (t *table) row(texts [][]byte) ([]value.Datum, error) {
	vals := make([]value.Datum, len(t.schema.Types))
	for i, text := range texts {
		var err error
		if vals[t.columnMap[i]], err = t.datum(t.columnMap[i], text); err != nil {
			return nil, err
		}
	}
	return vals, t.checkSize(vals)
}

// checkSize rejects a row that exceeds the network's size limit.
func (t *table) checkSize(vals []value.Datum) error {
	if long := row.CheckRowSize(len(row.AppendRowDatums(nil, vals))); long != nil {
		return fmt.Errorf("the row of table %s with key %s: %s: leave a column out by a publication of "+
			"your own, CREATE PUBLICATION p FOR TABLE %s (id, ...), and the option publication=p", t.name,
			t.keyText(vals), long.Msg, t.sql)
	}
	return nil
}

func (t *table) keyText(vals []value.Datum) string {
	var parts []string
	for _, k := range t.schema.Relation.Key {
		parts = append(parts, value.Format(vals[k]))
	}
	return fmt.Sprintf("%.100q", strings.Join(parts, ", "))
}

// key returns the encoded key of a row, which sorts in the network's key order.
func (t *table) key(vals []value.Datum) []byte {
	parts := make([]value.Datum, len(t.schema.Relation.Key))
	for i, k := range t.schema.Relation.Key {
		parts[i] = vals[k]
	}
	return row.AppendKeyDatums(nil, parts)
}

// tuple parses a row of a replication message. missing lists the unchanged TOAST columns that
// PostgreSQL omitted and that old does not supply either.
func (t *table) tuple(tuple, old *pglogrepl.TupleData) (
	vals []value.Datum, missing []int, err error,
) {
	if len(tuple.Columns) != len(t.columnMap) {
		return nil, nil, fmt.Errorf("table %s has %d columns, but a row has %d", t.name, len(t.columnMap),
			len(tuple.Columns))
	}
	vals = make([]value.Datum, len(t.schema.Types))
	for i, c := range tuple.Columns {
		if c.DataType == pglogrepl.TupleDataTypeToast && old != nil {
			c = old.Columns[i]
		}
		switch c.DataType {
		case pglogrepl.TupleDataTypeNull:
		case pglogrepl.TupleDataTypeToast:
			missing = append(missing, t.columnMap[i])
		default:
			if vals[t.columnMap[i]], err = t.datum(t.columnMap[i], c.Data); err != nil {
				return nil, nil, err
			}
		}
	}
	return vals, missing, nil
}

// ident quotes an SQL identifier.
func ident(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }

// relationSQL quotes the name of a table in the network, which may be qualified by a schema.
func relationSQL(name string) string {
	parts := strings.SplitN(name, ".", 2)
	for i := range parts {
		parts[i] = ident(parts[i])
	}
	return strings.Join(parts, ".")
}

func literal(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }
