package pgcatalog

import (
	_ "embed"
	"strconv"
	"strings"
	"time"

	"weir/internal/invariant"
	"weir/node/pgwire"
	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/value"
)

//go:embed relations.txt
var columnsOf string

// firstID is the id of the first of these relations in a catalog; below are weir_views and the
// listings.
const firstID = 16

// State is what the answers are made of: the catalog of a height, and how its relations stand.
type State interface {
	viewsState
	// Indexes returns the indexes of a relation that have every row of it.
	Indexes(relation uint32) []*catalog.Index
}

// Source is what a session knows about itself and its node.
type Source struct {
	State
	Height    int64 // of the state
	Rules     protocol.Rules
	Role      string
	Subject   string // of a customer, or ""
	Database  string
	Version   string // what version() says
	PID       uint32
	Settings  map[string]string       // by names in lower case
	Path      []string                // along which names are looked up; nil: public alone
	Sessions  func() []Activity       // nil: nobody knows
	Client    *pgwire.Connection      // nil: none
	Locks     func() []map[string]any // rows of pg_locks; nil: there are none
	Functions []*catalog.Function     // of the session itself
	Text      string                  // that asks, in lower case; "": any
	// LastValue returns the last value of a sequence, if it has been used. nil: unknown
	LastValue func(*catalog.Relation) (last int64, called bool)
	// ReadsAll reports whether the role may read all rows of the relations. nil: it may
	ReadsAll func(relations []uint32) bool
	// EarlierQueries returns a comment with the queries of a view's earlier periods. nil: unknown
	EarlierQueries func(view *catalog.Relation) string
	// EnumArrays is set if the network can restore an array of an enum that is named with its schema.
	EnumArrays bool
	// DumpsRows is set once the session's pg_dump has shown that it dumps rows; see AsksForRows.
	DumpsRows bool
	// Deferred is set if the plan will go through Views.Fill; see tables.entry.
	Deferred bool
	Transactions
	Server
}

// relations are the definitions, which never change; special has the types of their columns that
// are none of Weir's, by the id of the relation.
var relations, special = defined()

// tableOIDs are PostgreSQL's own ids of these relations, by those that they have here. Rows show
// them as tableoid, and pg_dump knows some by heart.
var tableOIDs = map[uint32]int{}

func defined() (out []*catalog.Relation, special map[uint32][]string) {
	special = map[uint32][]string{}
	for i, line := range strings.Split(strings.TrimSpace(columnsOf), "\n") {
		def, types := relation(uint32(firstID+i), line)
		out, special[def.ID] = append(out, def), types
	}
	return out, special
}

// Over returns cat with the relations and functions of the system, and those relations with rows.
func Over(cat *catalog.Catalog, s Source) (*catalog.Catalog, []View) {
	var all []View
	t := &tables{Source: s}
	for _, def := range relations {
		all = append(all, t.view(def, nil))
	}
	return cat.WithSystem(relations, t.functions()), all
}

// relation reads a line of relations.txt. No column of most relations is unique, so the number
// of the row is the key.
func relation(id uint32, line string) (*catalog.Relation, []string) {
	var special []string
	name, rest, _ := strings.Cut(line, " ")
	name, oid, _ := strings.Cut(name, ":")
	tableOIDs[id], _ = strconv.Atoi(oid)
	def := &catalog.Relation{ID: id, Name: name, Kind: catalog.Table, Version: 1}
	for part := range strings.FieldsSeq(rest) {
		column, typ, _ := strings.Cut(part, ":")
		def.Columns = append(def.Columns, catalog.Column{Name: column, Type: typeNamed(typ)})
		if _, known := specialTypes[typ]; !known {
			typ = ""
		}
		special = append(special, typ)
	}
	def.Key = []int{len(def.Columns)}
	for _, name := range []string{"weir_row", "tableoid"} {
		def.Columns = append(def.Columns, catalog.Column{
			Name: name, Type: value.Of(value.Int8), NotNull: true, Hidden: true,
		})
		special = append(special, "")
	}
	return def, special
}

// schemaAndName are the two parts of the name of one of these relations.
func schemaAndName(r *catalog.Relation) (schema, name string) {
	if schema, name, ok := strings.Cut(r.Name, "."); ok {
		return schema, name
	}
	return "pg_catalog", r.Name
}

func typeNamed(name string) value.Type {
	if t, ok := specialTypes[name]; ok {
		return t
	}
	if elem, ok := strings.CutSuffix(name, "[]"); ok {
		return value.ArrayOf(typeNamed(elem))
	}
	k, ok := value.KindByName(name)
	invariant.Check(ok, "relations.txt names a type %q", name)
	return value.Of(k)
}

// row has the values of a relation's columns by name; what it does not have is false, 0 or NULL,
// in information_schema and in statistics always NULL.
type row = map[string]any

// filled puts rows in the order of the columns.
func filled(def *catalog.Relation, rows []row) [][]value.Datum {
	out := make([][]value.Datum, len(rows))
	schema, _ := schemaAndName(def)
	for n, r := range rows {
		out[n] = make([]value.Datum, len(def.Columns))
		known := 0
		for i, c := range def.Columns {
			v, ok := r[c.Name]
			switch {
			case ok:
				known++
			case special[def.ID][i] == regproc:
				v = noFunction
			case schema == "information_schema", strings.HasPrefix(def.Name, "pg_stat"):
				continue
			}
			out[n][i] = datum(v, c.Type)
			if strings.HasSuffix(special[def.ID][i], "vector") {
				out[n][i] = zeroBased(out[n][i], c.Type)
			}
		}
		invariant.Check(known == len(r), "a row of %s has columns that it has not: %v", def.Name, r)
		out[n][len(def.Columns)-2] = value.NewInt8(int64(n))
		out[n][len(def.Columns)-1] = value.NewInt8(int64(tableOIDs[def.ID]))
	}
	return out
}

// zeroBased returns an array with the lower bound 0, which int2vector and oidvector have.
func zeroBased(d value.Datum, t value.Type) value.Datum {
	if d.IsNull() || value.ArrayLen(d) == 0 {
		return d
	}
	return value.NewShapedArray(t.ElemType(), []value.Dim{{Len: value.ArrayLen(d)}},
		value.ArrayElems(d))
}

func datum(v any, t value.Type) value.Datum {
	switch v := v.(type) {
	case value.Datum:
		return v
	case string:
		return value.NewText(v)
	case bool:
		return value.NewBool(v)
	case time.Time:
		return value.NewTimestampTZ(v.UnixMicro())
	case float64:
		return value.NewFloat(t.Kind, v)
	case int:
		return integer(t.Kind, v)
	case []int:
		ds := make([]value.Datum, len(v))
		for i, n := range v {
			ds[i] = integer(t.Elem, n)
		}
		return value.NewArray(value.Of(t.Elem), ds)
	case []string:
		ds := make([]value.Datum, len(v))
		for i, s := range v {
			ds[i] = value.NewText(s)
		}
		return value.NewArray(value.Of(t.Elem), ds)
	}
	invariant.Check(v == nil, "a catalog row has a value of type %T", v)
	switch t.Kind {
	case value.Bool:
		return value.NewBool(false)
	case value.Int2, value.Int4, value.Int8, value.Float4:
		return integer(t.Kind, 0)
	}
	return value.NullDatum
}

func integer(k value.Kind, n int) value.Datum {
	if k == value.Float4 {
		return value.NewFloat(k, float64(n))
	}
	return value.NewInt(k, int64(n))
}
