package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/order"
	"weir/stream/sql/statement"
)

// planLockedKeys plans the query that identifies the rows that a locking clause locks. It is q with
// the primary keys of the locked tables appended to the select list. Tables inside subqueries in
// FROM are not included.
func (b *binder) planLockedKeys(q *ast.SelectStmt, st *statement.Select) error {
	if !HasItems(q.LockingClause) {
		return nil
	}
	again := *q
	again.LockingClause = nil
	again.TargetList = ast.NewNodeList(slices.Clone(Items(q.TargetList))...)
	var tables []statement.Held
	for _, n := range rangeVars(q.FromClause) {
		if n.SchemaName == "" && b.findWith(n.RelName) != nil {
			continue
		}
		r, err := b.relation(n)
		if err != nil {
			return err
		}
		if r.Kind != catalog.Table || !slices.ContainsFunc(st.Lock, func(l statement.Locking) bool {
			return slices.Contains(l.Relations, r.ID)
		}) {
			continue
		}
		name := n.RelName
		if n.Alias != nil {
			name = n.Alias.AliasName
		}
		for _, k := range r.Key {
			column := ast.NewColumnRef(ast.NewString(name), ast.NewString(r.Columns[k].Name))
			again.TargetList.Items = append(again.TargetList.Items, ast.NewResTarget("", column))
		}
		tables = append(tables, statement.Held{Relation: r.ID, Columns: len(r.Key)})
	}
	if len(tables) == 0 {
		return nil
	}
	n, err := b.rootQuery(&again)
	if err != nil {
		return err
	}
	if st.Keys, err = b.finishPlanFor(n, order.Result); err != nil {
		return err
	}
	st.Held = tables
	return nil
}

// rangeVars returns the named relations in a FROM list, without descending into subqueries.
func rangeVars(list *ast.NodeList) (out []*ast.RangeVar) {
	for _, n := range Items(list) {
		switch n := n.(type) {
		case *ast.ParenExpr:
			out = append(out, rangeVars(ast.NewNodeList(n.Expr))...)
		case *ast.JoinExpr:
			out = append(out, rangeVars(ast.NewNodeList(n.Larg, n.Rarg))...)
		case *ast.RangeVar:
			out = append(out, n)
		}
	}
	return out
}
