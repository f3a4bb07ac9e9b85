package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/plan"
)

const ordinality = "ordinality" // the column of WITH ORDINALITY

// fromSet binds set-returning functions in FROM: one, or several in step as ROWS FROM. Their
// arguments see the items to their left, LATERAL or not.
func (b *binder) fromSet(
	f *fromList, n *ast.RangeFunction, left *scope,
) (*scope, error) {
	if q := b.hoistSubqueries(n); q != nil {
		return b.fromSubquery(f, q, left)
	}
	if c := functionOf(n); c != nil &&
		(b.callsRoutine(c, (*catalog.Function).IsRoutine) || b.callsScalarOrTable(c)) {
		return b.fromRoutine(f, n, c, left)
	}
	if c := b.tableCall(n); c != nil {
		return b.fromTableFunction(f, n, c, left)
	}
	if c := functionOf(n); c != nil && !HasItems(n.ColDefList) && b.mayReturnRow(c) {
		return b.fromRow(f, n, c, left)
	}
	if q, err := b.fromScalar(n); q != nil || err != nil {
		if err != nil {
			return nil, err
		}
		return b.fromSubquery(f, q, left)
	}
	calls, err := b.setCallsOf(n)
	if err != nil {
		return nil, err
	}
	// Arguments see the items to the left as a LATERAL query does: from within.
	c := &exprContext{scope: &scope{outer: left}, clause: inFrom}
	node := &plan.Flatten{Input: oneRow(), Ordinality: n.Ordinality}
	table := LastPart(calls[0].Funcname)
	for _, call := range calls {
		args, err := b.setArguments(call, c)
		if err != nil {
			return nil, err
		}
		set, cols, err := b.resolveSetCall(call, args)
		if err != nil {
			return nil, err
		}
		node.Calls = append(node.Calls, set)
		for _, c := range cols {
			node.Fields = append(node.Fields, plan.Field{Name: c.Name, Type: c.Type})
		}
	}
	if n.Ordinality {
		node.Fields = append(node.Fields, plan.Field{Name: ordinality, Type: Int8Type})
	}
	if rows, names, ok := b.expandRows(node); ok {
		return b.addAliased(f, rows, table, names, n.Alias, n.Location())
	}
	return b.setNames(f, n, node, table)
}

// setCallsOf are the functions of an item. unnest of several arrays is ROWS FROM of one each.
func (b *binder) setCallsOf(n *ast.RangeFunction) ([]*ast.FuncCall, error) {
	var out []*ast.FuncCall
	for _, item := range Items(n.Functions) {
		list, ok := item.(*ast.NodeList)
		if !ok || len(list.Items) == 0 {
			return nil, b.unsupported(n.Location(), "this kind of function in FROM is",
				"Call it in a subquery, as in FROM (SELECT ...) AS t.")
		}
		call, ok := list.Items[0].(*ast.FuncCall)
		if !ok {
			return nil, b.unsupported(n.Location(), "this kind of function in FROM is",
				"Call it in a subquery, as in FROM (SELECT ...) AS t.")
		}
		if len(list.Items) > 1 {
			if defs, ok := list.Items[1].(*ast.NodeList); ok && HasItems(defs) {
				return nil, b.unsupported(n.Location(), "a column definition list is",
					"Name the columns in the alias, as in AS t (a, b), and cast them in the select list.")
			}
		}
		if err := b.checkPlainCall(call); err != nil {
			return nil, err
		}
		name := calledName(call)
		if !b.isSet(call) {
			return nil, b.unsupported(call.Location(), "function "+name+" in FROM is",
				"Functions in FROM return sets, such as generate_series, or are TUMBLE, HOP, "+
					"CUMULATE and SESSION.")
		}
		if name != "unnest" || len(Items(call.Args)) < 2 {
			out = append(out, call)
			continue
		}
		for _, arg := range Items(call.Args) {
			one := *call
			one.Args = ast.NewNodeList(arg)
			out = append(out, &one)
		}
	}
	if len(out) == 0 {
		return nil, b.unsupported(n.Location(), "this kind of function in FROM is",
			"Call it in a subquery, as in FROM (SELECT ...) AS t.")
	}
	return out, b.countFrom(len(out), out[0].Location())
}

// setNames names the columns. A single one takes the name of the alias, unless the function has a
// name for it (value of jsonb_array_elements). The other name is hidden.
func (b *binder) setNames(
	f *fromList, n *ast.RangeFunction, node *plan.Flatten, fn string,
) (*scope, error) {
	table := fn
	if n.Alias != nil {
		table = n.Alias.AliasName
	}
	var names []string
	for _, c := range node.Fields {
		names = append(names, c.Name)
	}
	own := names[0]
	width := len(node.Fields)
	if node.Ordinality {
		width--
	}
	hidden, keepsName := own, !b.rules.Has(legacy.AliasRenamesValue) && own == "value"
	if keepsName {
		hidden = table
	} else if width == 1 && n.Alias != nil {
		names[0] = table
	}
	sc, err := b.addAliased(f, node, table, names, n.Alias, n.Location())
	if err == nil && width == 1 && !node.Ordinality {
		sc.cols[0].sole = true
	}
	if err != nil || width > 1 || n.Alias != nil && HasItems(n.Alias.ColNames) || own == fn {
		return sc, err
	}
	if keepsName && (node.Ordinality || n.Alias == nil || hidden == own) {
		return sc, nil
	}
	c := sc.cols[0]
	c.name, c.hidden = hidden, true
	sc.cols = append(sc.cols, c)
	return sc, nil
}
