package postgres

import (
	"fmt"
	"slices"
	"strings"

	"weir/client"
	"weir/internal/sqlquote"
	"weir/stream/row"
	"weir/stream/value"
)

// column is a column of a PostgreSQL table. The exported fields come from describeQuery.
type column struct {
	Name, Type string // Type is the base type of a domain
	Number     int
	TypeOID    uint32
	Modifier   int32
	NotNull    bool
	Collation  string // empty if the type has none
	Expression string // of a generated column
	Inputs     []int  // numbers of the columns that Expression reads
	Varies     bool   // a partition has another Expression

	at     int        // index in the network's table
	inKey  bool       // part of the network's key
	source value.Type // the result of weirType
}

func (c *column) generated() bool { return c.Expression != "" }

// table is a PostgreSQL table and its replica in the network.
type table struct {
	name             string // qualified by the schema, unless that is public
	sql              string // quoted and qualified name
	oid              uint32
	partitioned      bool
	inheritsIdentity bool      // a new partition can be published as it is
	columns          []*column // the replicated columns
	keys             []uniqueKey
	leaves           []leaf
	filter           string // row filter of the publication
	layout           layout
	fault            error // why the table cannot be replicated

	schema           *client.Schema
	unique           bool // the database enforces the network's key after every changed row
	growsByGenerated bool // has a generated column of variable size

	w           *client.Writer
	position    client.Position // position committed to the network
	hasPosition bool            // the network has a position for this table
	seen        int64           // messages of the current transaction seen so far
}

// column returns the replicated column with this name, or nil.
func (t *table) column(name string) *column {
	if i := slices.IndexFunc(t.columns, func(c *column) bool { return c.Name == name }); i >= 0 {
		return t.columns[i]
	}
	return nil
}

// from returns the table as a FROM item that excludes inheritance children.
func (t *table) from() string {
	if t.partitioned {
		return t.sql
	}
	return "ONLY " + t.sql
}

// bind maps the columns of a table to those of the network's table, and checks that they fit.
func (s *session) bind(t *table, schema *client.Schema) error {
	t.schema = schema
	if schema.Relation.Kind != "table" || len(schema.Relation.Key) == 0 {
		return fmt.Errorf("%s of the network must be a table whose CREATE TABLE has the primary key",
			t.name)
	}
	var bound []*column
	for _, c := range t.columns {
		c.at = schema.Column(c.Name)
		add := fmt.Sprintf("ALTER TABLE %s ADD COLUMN %s %s", relationSQL(t.name),
			sqlquote.Ident(c.Name), weirType(c.Type))
		switch {
		case c.at < 0 && c.generated():
			s.logOnce("generated column %s of table %s is left out, since the network's table lacks it. To "+
				"replicate it, run %s there and restart the source", c.Name, t.name, add)
			continue
		case c.at < 0:
			return fmt.Errorf("table %s has a column %q that the network's table lacks: run %s there, or "+
				"RENAME COLUMN if it was renamed, or add omit=%s.%s to the address", t.name, c.Name, add,
				t.name, c.Name)
		}
		c.inKey = slices.Contains(schema.Relation.Key, c.at)
		c.source, _ = client.ParseType(weirType(c.Type)) // weirType returns only valid types
		t.growsByGenerated = t.growsByGenerated ||
			c.generated() && schema.Types[c.at].Kind.Class() == value.ClassBytes
		bound = append(bound, c)
	}
	t.columns = bound
	if err := t.checkKey(); err != nil {
		return err
	}
	for _, c := range schema.Relation.Columns {
		if t.column(c.Name) != nil {
			continue
		}
		drop := "ALTER TABLE " + relationSQL(t.name) + " DROP COLUMN " + sqlquote.Ident(c.Name)
		if c.NotNull {
			return fmt.Errorf("column %s of the network's table %s is NOT NULL, but the database does not "+
				"send it: run %s there", c.Name, t.name, drop)
		}
		s.logOnce("column %s of the network's table %s is not replicated, and becomes NULL in rows that "+
			"change. To remove it, run %s there", c.Name, t.name, drop)
	}
	return nil
}

// encode returns the replicated columns of a row in a form that is equal for equal rows.
func (t *table) encode(vals []value.Datum) string {
	replicated := make([]value.Datum, len(t.columns))
	for i, c := range t.columns {
		replicated[i] = vals[c.at]
	}
	return string(row.AppendRowDatums(nil, replicated))
}

// keyText formats the key of a row as PostgreSQL does in messages: (a, b)=(1, x).
func (t *table) keyText(vals []value.Datum) string {
	var names, parts []string
	for _, k := range t.schema.Relation.Key {
		names = append(names, t.schema.Relation.Columns[k].Name)
		parts = append(parts, value.Format(vals[k]))
	}
	return fmt.Sprintf("(%s)=(%.100s)", strings.Join(names, ", "), strings.Join(parts, ", "))
}

// key returns the encoded key of a row, which sorts in the network's key order.
func (t *table) key(vals []value.Datum) []byte {
	parts := make([]value.Datum, len(t.schema.Relation.Key))
	for i, k := range t.schema.Relation.Key {
		parts[i] = vals[k]
	}
	return row.AppendKeyDatums(nil, parts)
}

// id returns a string that identifies a row across all tables.
func (t *table) id(vals []value.Datum) string { return t.name + "\x00" + string(t.key(vals)) }

// identList quotes and joins SQL identifiers.
func identList(names []string) string {
	quoted := make([]string, len(names))
	for i, name := range names {
		quoted[i] = sqlquote.Ident(name)
	}
	return strings.Join(quoted, ", ")
}

// relationSQL quotes the name of a table in the network, which may be qualified by a schema.
func relationSQL(name string) string {
	parts := strings.SplitN(name, ".", 2)
	for i := range parts {
		parts[i] = sqlquote.Ident(parts[i])
	}
	return strings.Join(parts, ".")
}
