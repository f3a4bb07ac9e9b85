package pgcatalog

import (
	"cmp"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/bind"
	"weir/stream/sql/parse"
)

// This file translates constructs that occur only in queries over PostgreSQL's catalogs into ones
// that the binder supports. It works on the syntax tree, so string literals are never affected.

// Desugar rewrites the tree of a read-only statement in place, for binding against the catalog that
// Overlay returns. It is idempotent, because a prepared statement is bound for each execution.
func Desugar(raw *parse.Raw, cat *catalog.Catalog) {
	if !raw.ReadOnly() {
		return
	}
	d := desugarer{cat: cat, expandsArrays: strings.Contains(strings.ToLower(raw.Text), expandArray)}
	parse.Visit(raw.Tree, func(n ast.Node) bool {
		if r, ok := n.(*ast.RangeVar); ok && catalogRelationNames[r.RelName] {
			d.readsCatalog = true
		}
		return !d.readsCatalog
	})
	rewriteTree(raw.Tree, d.node)
	if q, ok := raw.Tree.(*ast.SelectStmt); ok {
		showNames(q)
	}
}

type desugarer struct {
	cat                         *catalog.Catalog
	readsCatalog, expandsArrays bool
}

// rewriteTree replaces each node with the result of f, children first.
func rewriteTree(n ast.Node, f func(ast.Node) ast.Node) ast.Node {
	if _, writes := n.(*ast.MultiAssignRef); writes { // its source is shared: see parse.Visit
		return n
	}
	for v, i := reflect.ValueOf(n).Elem(), 0; i < v.NumField(); i++ {
		rewriteField(v.Field(i), f)
	}
	return f(n)
}

func rewriteField(v reflect.Value, f func(ast.Node) ast.Node) {
	if !v.CanSet() {
		return
	}
	switch v.Kind() {
	case reflect.Slice:
		for i := range v.Len() {
			rewriteField(v.Index(i), f)
		}
	case reflect.Interface, reflect.Pointer:
		if n, ok := v.Interface().(ast.Node); ok && !parse.IsNil(n) {
			if to := reflect.ValueOf(rewriteTree(n, f)); to.Type().AssignableTo(v.Type()) {
				v.Set(to)
			}
		}
	}
}

func (d desugarer) node(n ast.Node) ast.Node {
	switch n := n.(type) {
	case *ast.TypeCast:
		convertCastOperand(n)
		d.indexLiteral(n)
	case *ast.A_Expr:
		if subtractsLSNs(n) { // it remains an operation, which has no column name
			n.Lexpr = callOf("pg_wal_lsn_diff", n.Lexpr, n.Rexpr)
			n.Rexpr = ast.NewA_Const(ast.NewInteger(0), n.Location())
		}
		compareOIDs(n)
	case *ast.FuncCall:
		return d.call(n)
	case *ast.RangeFunction:
		return tableFunction(n)
	case *ast.ResTarget:
		d.target(n)
	case *ast.A_Indirection:
		if field, ok := n.Indirection.Items[0].(*ast.String); ok && d.expandsArrays {
			if to, ok := map[string]string{"x": "f1", "n": "f2"}[field.SVal]; ok {
				field.SVal = to
			}
		}
	}
	return n
}

func (d desugarer) target(t *ast.ResTarget) {
	switch v := t.Val.(type) {
	case *ast.A_Indirection: // a field of an expansion keeps its name
		if d.expandsArrays && t.Name == "" {
			t.Name = map[string]string{"f1": "x", "f2": "n"}[bind.OutputName(v)]
		}
	case *ast.A_Const:
		// Liquibase orders the objects of a generated changelog by the dependencies above this OID,
		// which is PostgreSQL's first for user objects.
		if i, ok := v.Val.(*ast.Integer); ok && i.IVal == 16384 && t.Name == "min_oid" &&
			d.readsCatalog {
			i.IVal = catalog.FirstUserID
		}
	}
}

// takesOID matches the catalog functions whose first argument identifies an object, and
// takesRelation those among them for which a string names a relation.
var (
	takesOID = regexp.MustCompile(
		`^(pg_get_\w*def|pg_\w+_is_visible|\w+_description|format_type)$`)
	takesRelation = regexp.MustCompile(`^pg_(get_viewdef|relation_is_\w+|sequence_last_value|` +
		`(total_relation|relation|table|indexes)_size)$`)
)

func (d desugarer) call(f *ast.FuncCall) ast.Node {
	parts, _ := bind.NameParts(f.Funcname)
	args := bind.Items(f.Args)
	if len(parts) == 0 || len(args) == 0 {
		return f
	}
	name := parts[len(parts)-1]
	if len(parts) == 2 && parts[0] == "information_schema" {
		f.Funcname = ast.NewNodeList(ast.NewString(name))
	}
	switch {
	case name == expandArray && len(args) == 1:
		if _, ok := args[0].(*ast.ColumnRef); ok {
			return expansion(args[0])
		}
	case name == "_pg_truetypid" || name == "_pg_truetypmod": // there are no domains to look through
		if attribute, ok := args[0].(*ast.ColumnRef); ok && len(attribute.Fields.Items) == 2 {
			column := "att" + strings.TrimPrefix(name, "_pg_true")
			attribute.Fields.Items[1] = ast.NewString(column)
			return attribute
		}
	case name == "pg_column_size" && len(args) == 1:
		f.Args = ast.NewNodeList(callOf("pg_typeof", args[0]), castTo(args[0], "text"))
	case name == "pg_partition_ancestors" && len(args) == 1: // there are no partitions
		return callOf("unnest", callOf(noRelations, asOID(args[0])))
	case name == "array_agg" && d.readsCatalog:
		if _, ok := bind.StripParens(args[0]).(*ast.RowExpr); ok {
			args[0] = rowElement(args[0])
		}
	case takesRelation.MatchString(name) && isString(args[0]):
		args[0] = d.node(castTo(args[0], "regclass"))
		fallthrough
	case takesRelation.MatchString(name), takesOID.MatchString(name):
		args[0] = asOID(args[0])
	}
	return f
}

// expandArray returns the elements of an array as rows of the value x and its position n. JDBC and
// Hibernate read the columns of keys and indexes with it.
const expandArray = "_pg_expandarray"

// expansion returns the row that stands for a call of _pg_expandarray.
func expansion(array ast.Node) ast.Node {
	out := ast.NewRowExpr(ast.NewNodeList(callOf("unnest", array),
		callOf("generate_series", one(array), callOf("cardinality", array))), 0)
	out.SetLocation(array.Location())
	return out
}

// functionRelations maps the functions without arguments that return rows to their relations.
var functionRelations = map[string]string{
	"pg_get_keywords": "pg_get_keywords", "pg_show_all_settings": "pg_settings",
	"pg_ls_waldir": "pg_ls_waldir", "pg_lock_status": "pg_locks",
}

// tableFunction replaces a catalog function in FROM.
func tableFunction(n *ast.RangeFunction) ast.Node {
	items := bind.Items(n.Functions)
	if len(items) != 1 || n.Ordinality {
		return n
	}
	list, ok := items[0].(*ast.NodeList)
	if !ok || len(list.Items) == 0 {
		return n
	}
	switch f := list.Items[0].(type) {
	case *ast.FuncCall:
		if name := bind.LastPart(f.Funcname); functionRelations[name] != "" && !bind.HasItems(f.Args) {
			out := ast.NewRangeVar(functionRelations[name], "pg_catalog", "")
			out.Alias = cmp.Or(n.Alias, ast.NewAlias(name, nil))
			out.SetLocation(n.Location())
			return out
		}
	case *ast.RowExpr: // the grammar allows none here, so it is an expansion
		n.IsRowsFrom = true
		n.Functions = ast.NewNodeList(ast.NewNodeList(f.Args.Items[0]), ast.NewNodeList(f.Args.Items[1]))
		if n.Alias == nil {
			n.Alias = ast.NewAlias(expandArray, nil)
		}
		if !bind.HasItems(n.Alias.ColNames) {
			n.Alias.ColNames = ast.NewNodeList(ast.NewString("x"), ast.NewString("n"))
		}
	}
	return n
}

// A value of an OID alias type, such as regclass, is both an OID and a name. Weir represents it by
// one of the two: a cast yields the OID of a name and the name of an OID, and a regproc column
// holds the name. The functions below insert a conversion wherever the context demands a particular
// one. See aliasConversions.

var aliasTypes = []string{
	"regclass", "regtype", "regnamespace", "regrole", regproc, "regprocedure",
}

// aliasType returns the OID alias type of an expression, or "" if it has another type.
func aliasType(n ast.Node) string {
	name := ""
	switch n := bind.StripParens(n).(type) {
	case *ast.TypeCast:
		name = castTarget(n)
	case *ast.FuncCall:
		if after, ok := strings.CutPrefix(bind.LastPart(n.Funcname), "to_"); ok {
			name = after
		}
	case *ast.ColumnRef:
		name = catalogColumnTypes[bind.LastPart(n.Fields)]
	case *ast.CoalesceExpr:
		name = commonAliasType(bind.Items(n.Args))
	case *ast.MinMaxExpr:
		name = commonAliasType(bind.Items(n.Args))
	case *ast.CaseExpr:
		results := []ast.Node{n.Defresult}
		for _, when := range bind.Items(n.Args) {
			results = append(results, when.(*ast.CaseWhen).Result)
		}
		name = commonAliasType(results)
	}
	if !slices.Contains(aliasTypes, name) {
		return ""
	}
	return name
}

// commonAliasType returns the alias type that all alternatives other than NULL have, or "".
func commonAliasType(list []ast.Node) (name string) {
	for _, n := range list {
		if k, ok := n.(*ast.A_Const); parse.IsNil(n) || ok && k.Isnull {
			continue
		}
		t := aliasType(n)
		if t == "" || name != "" && t != name {
			return ""
		}
		name = t
	}
	return name
}

func asOID(n ast.Node) ast.Node  { return converted(n, oidSuffix) }
func asName(n ast.Node) ast.Node { return converted(n, nameSuffix) }

func converted(n ast.Node, suffix string) ast.Node {
	if t := aliasType(n); t != "" {
		return castTo(n, t+suffix)
	}
	return n
}

// convertCastOperand makes a cast from an alias type read the name or the OID.
func convertCastOperand(c *ast.TypeCast) {
	switch castTarget(c) {
	case "text", "varchar", "name":
		c.Arg = asName(c.Arg)
	case "oid", "int4", "int8", regproc, "regprocedure":
		if f, ok := bind.StripParens(c.Arg).(*ast.FuncCall); ok &&
			bind.LastPart(f.Funcname) == "pg_typeof" { // it returns the name as text
			c.Arg = castTo(c.Arg, "regtype")
		}
		c.Arg = asOID(c.Arg)
	}
}

// indexLiteral leaves 'name'::regclass to the cast function if it names an index. The binder
// resolves such literals itself, but only to relations.
func (d desugarer) indexLiteral(c *ast.TypeCast) {
	if castTarget(c) != "regclass" || !isString(c.Arg) {
		return
	}
	parts := catalog.Dotted(c.Arg.(*ast.A_Const).Val.(*ast.String).SVal)
	if len(parts) == 0 {
		return
	}
	name := parts[len(parts)-1]
	isIndex := func(x *catalog.Index) bool { return x.Name == name }
	hasKey := func(r *catalog.Relation) bool { return catalog.KeyName(r) == name }
	if r := d.cat.Lookup(name); r != nil && len(parts) == 1 { // the usual case needs no search
		return
	}
	if slices.ContainsFunc(d.cat.Indexes(0), isIndex) || slices.ContainsFunc(d.cat.All(), hasKey) {
		c.Arg = castTo(c.Arg, "text")
	}
}

// compareOIDs converts the operands of a comparison if all of them are OIDs of some kind.
func compareOIDs(e *ast.A_Expr) {
	if parse.IsNil(e.Lexpr) || parse.IsNil(e.Rexpr) ||
		!slices.Contains([]string{"=", "<>", "!=", "<", ">", "<=", ">="}, bind.LastPart(e.Name)) {
		return
	}
	operands := []*ast.Node{&e.Lexpr, &e.Rexpr}
	if list, ok := e.Rexpr.(*ast.NodeList); ok { // IN
		operands = operands[:1]
		for i := range list.Items {
			operands = append(operands, &list.Items[i])
		}
	}
	if slices.ContainsFunc(operands, func(n *ast.Node) bool { return !isOID(*n) }) {
		return
	}
	for _, n := range operands {
		*n = asOID(*n)
	}
}

// isOID reports whether an expression is evidently an OID or has an alias type.
func isOID(n ast.Node) bool {
	switch n := bind.StripParens(n).(type) {
	case *ast.A_Const:
		_, ok := n.Val.(*ast.Integer)
		return ok
	case *ast.TypeCast:
		if castTarget(n) == "oid" {
			return true
		}
	case *ast.ColumnRef:
		if catalogColumnTypes[bind.LastPart(n.Fields)] == "oid" {
			return true
		}
	}
	return aliasType(n) != ""
}

// showNames makes the output columns of alias types return names.
func showNames(q *ast.SelectStmt) {
	for _, item := range bind.Items(q.TargetList) {
		if t, ok := item.(*ast.ResTarget); ok && aliasType(t.Val) != "" {
			if _, column := t.Val.(*ast.ColumnRef); column && !holdsOID(t.Val) {
				continue
			}
			if t.Name == "" {
				t.Name = bind.OutputName(t.Val)
			}
			t.Val = asName(t.Val)
		}
	}
}

// aggregateColumn is the one regproc column that holds OIDs, because aggregates are overloaded.
const aggregateColumn = "aggfnoid"

func holdsOID(column ast.Node) bool {
	return bind.LastPart(column.(*ast.ColumnRef).Fields) == aggregateColumn
}

// catalogRelationNames is the set of the relations of pg_catalog. catalogColumnTypes maps the names
// of their oid and regproc columns to those types.
var catalogRelationNames, catalogColumnTypes = func() (map[string]bool, map[string]string) {
	names, types := map[string]bool{}, map[string]string{}
	for _, r := range relations {
		names[r.Name] = true
		for i, c := range r.Columns {
			if t := special[r.ID][i]; t == "oid" || t == regproc {
				types[c.Name] = t
			}
		}
	}
	types[aggregateColumn] = regproc
	return names, types
}()

// castTarget returns the name of the type that a cast converts to, or "" for an array type.
func castTarget(c *ast.TypeCast) string {
	if bind.HasItems(c.TypeName.ArrayBounds) {
		return ""
	}
	return bind.LastPart(c.TypeName.Names)
}

func isString(n ast.Node) bool {
	c, ok := n.(*ast.A_Const)
	if ok {
		_, ok = c.Val.(*ast.String)
	}
	return ok
}

func castTo(n ast.Node, typ string) ast.Node {
	return ast.NewTypeCast(n, ast.NewTypeName([]string{typ}), n.Location())
}

func callOf(name string, args ...ast.Node) ast.Node {
	return ast.NewFuncCall(ast.NewNodeList(ast.NewString(name)), ast.NewNodeList(args...),
		args[0].Location())
}

// one returns the constant 1, at the position of another node.
func one(at ast.Node) ast.Node { return ast.NewA_Const(ast.NewInteger(1), at.Location()) }
