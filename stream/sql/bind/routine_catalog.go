package bind

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// A routine can read those columns of the system catalogs that tell whether an object exists. Each
// relation is a call of CatalogRoutine, which lists the objects when the statement runs.

// catalogColumns has the columns of these relations. They are texts, unless columnKinds has them.
var catalogColumns = map[string]string{
	"pg_catalog.pg_roles":         "rolname rolcanlogin",
	"pg_catalog.pg_user":          "usename",
	"pg_catalog.pg_extension":     "extname extversion",
	"pg_catalog.pg_namespace":     "oid nspname",
	"pg_catalog.pg_class":         "oid relname relnamespace relkind",
	"pg_catalog.pg_tables":        "schemaname tablename tableowner",
	"pg_catalog.pg_indexes":       "schemaname tablename indexname",
	"pg_catalog.pg_type":          "oid typname typnamespace typtype",
	"pg_catalog.pg_proc":          "oid proname pronamespace",
	"pg_catalog.pg_trigger":       "tgname tgrelid",
	"pg_catalog.pg_constraint":    "conname conrelid contype",
	"information_schema.schemata": "schema_name",
	"information_schema.tables":   "table_schema table_name table_type",
	"information_schema.columns":  "table_schema table_name column_name",
}

var columnKinds = map[string]value.Kind{
	"oid": value.Int8, "relnamespace": value.Int8, "typnamespace": value.Int8,
	"pronamespace": value.Int8, "tgrelid": value.Int8, "conrelid": value.Int8,
	"rolcanlogin": value.Bool,
}

// catalogKinds has the kinds that hold the values of the catalogs' own types.
var catalogKinds = map[string]value.Kind{"name": value.Text, "oid": value.Int8}

// systemRelation returns the qualified name of the system catalog that n means, or "".
func (b *binder) systemRelation(n *ast.RangeVar) string {
	if !b.rules.Supports(feature.CatalogsInRoutines) || !b.seesVariables() ||
		b.routine.references != nil || n.CatalogName != "" {
		return ""
	}
	name := "pg_catalog." + n.RelName
	if n.SchemaName != "" {
		name = n.SchemaName + "." + n.RelName
	}
	if catalogColumns[name] == "" {
		return ""
	}
	return name
}

// scanSystem returns the rows of a system catalog in a routine, and the names of their columns.
func (b *binder) scanSystem(name string, at int) (plan.Node, []string, error) {
	names := strings.Fields(catalogColumns[name])
	fields := make([]value.Field, len(names))
	for i, column := range names {
		fields[i] = value.Field{Name: column, Type: textType}
		if kind, other := columnKinds[column]; other {
			fields[i].Type = value.Of(kind)
		}
	}
	t, err := b.recordOf(fields)
	if err != nil {
		return nil, nil, err
	}
	b.hasVolatile, b.routine.system = true, name
	p, row, err := b.rowsOfCall(routineCall(CatalogRoutine, t, stringConst(name)), false, at)
	if err != nil {
		return nil, nil, err
	}
	for i, f := range fields {
		b.PayExpr(row)
		p.Exprs, p.Names = append(p.Exprs, &expr.Field{Arg: row, Index: i, T: f.Type}),
			append(p.Names, f.Name)
	}
	return p, names, nil
}

// VolatileNames lists the built-in functions that are not in package library's catalog.
var VolatileNames = []string{
	"currval", "gen_random_uuid", "lastval", "nextval", "random", "setval", "uuid_generate_v4",
}

const currentSchema = "current_schema"

// homeSchema binds current_schema in a routine. One that only computes would keep the value, and a
// standard body has the search path of its creator.
func (b *binder) homeSchema(at int) (_ scalar, ok bool) {
	if !b.rules.Supports(feature.CatalogsInRoutines) || !b.seesVariables() || b.function != nil ||
		b.routine.references != nil || len(b.applying) > 0 || b.userDefined(currentSchema) ||
		b.routine.isAtomic() {
		return scalar{}, false
	}
	s := scalar{expr: expr.Const{T: textType}, at: at}
	if id, exists := b.catalog.Home(); exists {
		s.expr = stringConst(b.catalog.SchemaName(id))
	}
	return s, true
}

// isAtomic reports whether the fragment belongs to a RETURN or BEGIN ATOMIC body.
func (fr *frame) isAtomic() bool {
	f := fr.unit.Function
	return f != nil && f.IsRoutine() && f.Routine().Atomic
}

// explainMissingColumn replaces the error for an unknown column in a statement that reads a system
// catalog, since PostgreSQL may have that column.
func (fr *frame) explainMissingColumn(err error) error {
	e, ok := err.(*parse.Error)
	if !ok || fr.system == "" || e.SQLState != stateNoColumn {
		return err
	}
	columns := strings.ReplaceAll(catalogColumns[fr.system], " ", ", ")
	return &parse.Error{
		SQLState: stateUnsupported, Detail: e.Message + " for validators.",
		Message: "a routine can read only some columns of the system catalogs",
		Hint: "Those of " + fr.system + " are " + columns +
			". A DO block that is sent through a session can read all.",
	}
}
