package routine

import (
	"slices"
	"strings"

	"weir/app/auth"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/sql"
	"weir/stream/value"
)

// This file lists the rows of the system catalogs that routines can read. Their columns are
// declared in stream/sql/bind/routine_catalog.go. They have no temporary objects, and not the
// catalogs themselves.

// The ids of the schemas that every database has.
const systemSchema, publicSchema, informationSchema = 11, 12, 13

// builtInTypes must not change within a protocol version.
var builtInTypes = strings.Fields(`bool bpchar bytea cidr date daterange float4 float8 inet int2
	int4 int4range int8 int8range interval json jsonb numeric numrange text time timestamp
	timestamptz timetz tsrange tstzrange uuid varchar`)

// listing collects the rows of one catalog.
type listing struct {
	s    *writeset.State
	cat  *catalog.Catalog
	rows []value.Datum
	rej  *tx.Reject
}

var listings = map[string]func(*listing){
	"pg_catalog.pg_roles":         (*listing).roles,
	"pg_catalog.pg_user":          (*listing).users,
	"pg_catalog.pg_extension":     (*listing).extensions,
	"pg_catalog.pg_namespace":     (*listing).namespaces,
	"pg_catalog.pg_class":         (*listing).classes,
	"pg_catalog.pg_tables":        (*listing).tables,
	"pg_catalog.pg_indexes":       (*listing).indexes,
	"pg_catalog.pg_type":          (*listing).types,
	"pg_catalog.pg_proc":          (*listing).functions,
	"pg_catalog.pg_trigger":       (*listing).triggers,
	"pg_catalog.pg_constraint":    (*listing).constraints,
	"information_schema.schemata": (*listing).schemata,
	"information_schema.tables":   (*listing).standardTables,
	"information_schema.columns":  (*listing).columns,
}

// listCatalog returns the rows of a system catalog.
func (x *executor) listCatalog(name string) ([]value.Datum, *tx.Reject) {
	if x.s.InJointCode() {
		return nil, lookUpInJointCode()
	}
	x.s.ChargeCatalog(1)
	l := &listing{s: x.s, cat: x.s.Catalog()}
	if listings[name](l); x.s.Budget.Gone() {
		return nil, table.BudgetExceeded()
	}
	return l.rows, l.rej
}

// add adds a row whose fields are strings, ids and booleans.
func (l *listing) add(fields ...any) {
	if l.s.Budget.Gone() {
		return
	}
	row := make([]value.Datum, len(fields))
	for i, f := range fields {
		switch f := f.(type) {
		case string:
			row[i] = value.NewText(f)
		case int64:
			row[i] = value.NewInt8(f)
		case uint32:
			row[i] = value.NewInt8(int64(f))
		case bool:
			row[i] = value.NewBool(f)
		}
	}
	record := value.NewRecord(row)
	l.s.Budget.Charge(1, int64(engine.DatumBytes+len(record.S)))
	l.rows = append(l.rows, record)
}

type schema struct {
	id   int64
	name string
}

func schemasOf(cat *catalog.Catalog) []schema {
	out := []schema{
		{systemSchema, "pg_catalog"},
		{publicSchema, catalog.PublicName},
		{informationSchema, "information_schema"},
	}
	for _, s := range cat.Schemas() {
		out = append(out, schema{int64(s.ID), s.Name})
	}
	return out
}

func schemaID(id uint32) int64 {
	if id == catalog.Public {
		return publicSchema
	}
	return int64(id)
}

// schemaOf returns the schema in which clients see a relation.
func (l *listing) schemaOf(r *catalog.Relation) schema {
	if r.System() {
		return schema{systemSchema, "pg_catalog"}
	}
	return schema{schemaID(r.Schema), l.cat.SchemaName(r.Schema)}
}

func (l *listing) relations() []*catalog.Relation {
	return slices.DeleteFunc(l.cat.All(), func(r *catalog.Relation) bool {
		return catalog.IsTemporary(r.ID) || r.Kind == catalog.Errors
	})
}

func (l *listing) allRoles() []auth.Info {
	all, err := auth.List(l.s.System(units.KindAuth))
	l.rej = writeset.Refusal(err)
	return all
}

func (l *listing) roles() {
	for _, r := range l.allRoles() {
		l.add(r.Name, !r.Rights.Has(auth.NoLogin))
	}
}

func (l *listing) users() {
	for _, r := range l.allRoles() {
		if !r.Rights.Has(auth.NoLogin) {
			l.add(r.Name)
		}
	}
}

func (l *listing) extensions() {
	for _, e := range catalog.Extensions {
		l.add(e[0], e[1])
	}
}

func (l *listing) namespaces() {
	for _, s := range schemasOf(l.cat) {
		l.add(s.id, s.name)
	}
}

func (l *listing) schemata() {
	for _, s := range schemasOf(l.cat) {
		l.add(s.name)
	}
}

func (l *listing) eachIndex(visit func(id int64, name string, of *catalog.Relation)) {
	for _, r := range l.relations() {
		if hasKeyIndex(r) {
			visit(keyIndexID+int64(r.ID), catalog.KeyName(r), r)
		}
	}
	for _, x := range l.cat.Indexes(0) {
		if !catalog.IsTemporary(x.Of) {
			visit(int64(x.ID), x.Name, l.cat.ByID(x.Of))
		}
	}
}

func (l *listing) classes() {
	for _, r := range l.relations() {
		l.add(r.ID, r.Name, l.schemaOf(r).id, r.Kind.Relkind())
	}
	for _, r := range l.cat.Types() {
		if r.IsComposite() {
			l.add(r.ID, r.Name, l.schemaOf(r).id, "c")
		}
	}
	l.eachIndex(func(id int64, name string, of *catalog.Relation) {
		l.add(id, name, l.schemaOf(of).id, "i")
	})
}

func (l *listing) indexes() {
	l.eachIndex(func(_ int64, name string, of *catalog.Relation) {
		l.add(l.schemaOf(of).name, of.Name, name)
	})
}

func (l *listing) tables() {
	for _, r := range l.relations() {
		if r.Kind.Relkind() == "r" {
			l.add(l.schemaOf(r).name, r.Name, r.Owner)
		}
	}
}

// tableTypes has the table_type for each relkind that information_schema.tables lists.
var tableTypes = map[string]string{"r": "BASE TABLE", "v": "VIEW", "m": "MATERIALIZED VIEW"}

func (l *listing) standardTables() {
	for _, r := range l.relations() {
		if kind := tableTypes[r.Kind.Relkind()]; kind != "" {
			l.add(l.schemaOf(r).name, r.Name, kind)
		}
	}
}

func (l *listing) columns() {
	for _, r := range l.relations() {
		for _, c := range r.Columns {
			if !c.Hidden && r.Kind != catalog.Numbers {
				l.add(l.schemaOf(r).name, r.Name, c.Name)
			}
		}
	}
}

func (l *listing) types() {
	for i, name := range builtInTypes {
		kind := "b"
		if strings.HasSuffix(name, "range") {
			kind = "r"
		}
		l.add(int64(-1-i), name, int64(systemSchema), kind)
	}
	for _, r := range slices.Concat(l.cat.Types(), l.relations()) {
		kind := "c"
		if r.IsEnum() {
			kind = "e"
		} else if r.IsDomain() {
			kind = "d"
		}
		if r.Kind != catalog.Numbers {
			l.add(r.ID, r.Name, l.schemaOf(r).id, kind)
		}
	}
}

func (l *listing) functions() {
	for i, name := range sql.BuiltInFunctions(l.s.X.Rules) {
		l.add(int64(-1-i), name, int64(systemSchema))
	}
	for _, f := range l.cat.Functions("") {
		l.add(f.ID, f.Name, schemaID(f.Schema))
	}
}

func (l *listing) triggers() {
	for _, r := range l.relations() {
		for _, t := range r.Triggers() {
			l.add(t.Name, r.ID)
		}
	}
}

func (l *listing) constraints() {
	for _, r := range l.relations() {
		if hasKeyIndex(r) {
			l.add(catalog.KeyName(r), r.ID, "p")
		}
		for _, c := range r.DeclaredChecks() {
			l.add(c.Name, r.ID, "c")
		}
		for _, f := range r.References {
			l.add(f.Name, r.ID, "f")
		}
		for _, u := range r.Uniques {
			switch {
			case u.Index:
			case u.Excludes():
				l.add(u.Name, r.ID, "x")
			case u.Primary:
				l.add(u.Name, r.ID, "p")
			default:
				l.add(u.Name, r.ID, "u")
			}
		}
	}
}
