package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// fromScalar is the subquery that a function in FROM stands for if it gives one value, or records
// whose columns the query declares; nil for functions that return sets.
func (b *binder) fromScalar(n *ast.RangeFunction) (*ast.RangeSubselect, error) {
	if n.IsRowsFrom || n.Ordinality || len(Items(n.Functions)) != 1 {
		return nil, nil
	}
	list, ok := n.Functions.Items[0].(*ast.NodeList)
	if !ok || len(list.Items) == 0 {
		return nil, nil
	}
	call, ok := list.Items[0].(*ast.FuncCall)
	if HasItems(n.ColDefList) {
		if ok {
			return b.fromRecords(n, call)
		}
		return nil, b.unsupported(n.Location(), "a column definition list is",
			"Name the columns in the alias, as in AS t (a, b), and cast them in the select list.")
	}
	if parse.IsNil(list.Items[0]) || ok && b.isSet(call) {
		return nil, nil
	}
	name := OutputName(list.Items[0])
	alias := n.Alias
	if alias == nil {
		alias = ast.NewAlias(name, nil)
	}
	q := ast.NewSelectStmt()
	q.TargetList = ast.NewNodeList(ast.NewResTarget(alias.AliasName, list.Items[0]))
	return lateral(q, alias, n.Location()), nil
}

func lateral(q *ast.SelectStmt, alias *ast.Alias, at int) *ast.RangeSubselect {
	out := ast.NewRangeSubselect(true, q, alias)
	out.SetLocation(at)
	return out
}

// fromRecords binds jsonb_to_record(x) AS t(a int, ...) and jsonb_to_recordset as a query that
// casts the fields of an object, or of each object of an array.
func (b *binder) fromRecords(
	n *ast.RangeFunction, call *ast.FuncCall,
) (*ast.RangeSubselect, error) {
	at := n.Location()
	name := calledName(call)
	if name != "jsonb_to_record" && name != "jsonb_to_recordset" || len(Items(call.Args)) != 1 {
		return nil, b.errorf(at, stateSyntax, "a column definition list is only allowed for "+
			"functions returning \"record\"")
	}
	const object = "object"
	source := ast.NewSelectStmt()
	arg := call.Args.Items[0]
	document := "jsonb"
	if b.jsonName(call) != "" {
		document = "json"
	}
	_, literal := arg.(*ast.A_Const)
	_, param := arg.(*ast.ParamRef)
	if literal || !b.rules.Has(legacy.RecordFieldsLoseJSON) && (param || document == "jsonb") {
		arg = ast.NewTypeCast(arg, ast.NewTypeName([]string{document}), at)
	}
	source.TargetList = ast.NewNodeList(ast.NewResTarget(object, arg))
	from := ast.Node(lateral(source, ast.NewAlias(object, nil), at))
	if name == "jsonb_to_recordset" {
		each := ast.NewFuncCall(ast.NewNodeList(ast.NewString(document+"_array_elements")),
			ast.NewNodeList(arg), at)
		from = ast.NewRangeFunction(true, false, false,
			ast.NewNodeList(ast.NewNodeList(each)), ast.NewAlias(object, nil), nil)
	}
	q := ast.NewSelectStmt()
	q.FromClause = ast.NewNodeList(from)
	for _, item := range Items(n.ColDefList) {
		d, ok := item.(*ast.ColumnDef)
		if !ok {
			return nil, b.unsupported(at, "this column definition is", "Write a name and a type.")
		}
		t, err := b.typeName(d.TypeName)
		if err != nil {
			return nil, err
		}
		if d.Collclause != nil && !b.rules.Has(legacy.ColumnListIgnoresCollation) {
			return nil, b.unsupported(at, "COLLATE in a column definition list is",
				"Apply it to the column.")
		}
		if t.Kind == value.Array {
			return nil, b.unsupported(at, "an array as a column of "+name+" is", "Declare it as jsonb.")
		}
		field := b.recordField(ast.NewColumnRef(ast.NewString(object)), d.Colname, t, at)
		q.TargetList.Items = append(q.TargetList.Items,
			ast.NewResTarget(d.Colname, ast.NewTypeCast(field, d.TypeName, at)))
	}
	alias := n.Alias
	if alias == nil {
		alias = ast.NewAlias(name, nil)
	}
	return lateral(q, alias, at), nil
}

// recordField is the member of an object that is cast to a column of type t.
func (b *binder) recordField(object ast.Node, name string, t value.Type, at int) ast.Node {
	key := ast.NewA_Const(ast.NewString(name), at)
	if b.rules.Has(legacy.RecordFieldsLoseJSON) {
		return legacyRecordField(object, key, t, at)
	}
	asJSON := ast.NewA_Const(ast.NewBoolean(t.Kind == value.JSONB || t.IsJSON()), at)
	length, _ := t.Length()
	object = ast.NewTypeCast(object, ast.NewTypeName([]string{"json"}), at)
	return ast.NewFuncCall(ast.NewNodeList(ast.NewString(recordField)),
		ast.NewNodeList(object, key, asJSON, ast.NewA_Const(ast.NewInteger(length), at)), at)
}
