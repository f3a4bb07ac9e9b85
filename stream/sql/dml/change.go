package dml

import (
	"fmt"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/expression"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
	"weir/stream/sql/unnest"
)

// change is an UPDATE or DELETE under construction: its table beside the items of FROM or USING,
// in whose columns its expressions are numbered, those of the table first.
type change struct {
	b     *Binder
	r     *catalog.Relation
	list  *unnest.FromList
	scope *scope.Scope
	joins bool // there is FROM or USING
	where []expr.Expr
}

// change binds the table, FROM or USING, and WHERE. The items do not see the table.
func (b *Binder) change(
	target *ast.RangeVar, verb string, from *ast.NodeList, where ast.Node,
) (*change, error) {
	r, scan, err := b.changed(target, verb)
	if err != nil {
		return nil, err
	}
	ch := &change{
		b: b, r: r, list: &unnest.FromList{Space: &scope.Space{}}, joins: scope.HasItems(from),
	}
	ch.scope = b.rowScope(r, target.Alias)
	ch.list.AddItem(scan, ch.scope.Tables[0], columnNames(r), target.Location())
	ch.scope.Outer, ch.scope.Space = b.Outer, ch.list.Space
	if err := b.CountFrom(1, target.Location()); err != nil {
		return nil, err
	}
	around := &scope.Scope{Outer: b.Outer, Space: ch.list.Space}
	for _, n := range scope.Items(from) {
		next, err := b.FromNode(ch.list, n, around)
		if err != nil {
			return nil, err
		}
		if around, err = b.Beside(around, next, n.Location()); err != nil {
			return nil, err
		}
		if ch.scope, err = b.Beside(ch.scope, next, n.Location()); err != nil {
			return nil, err
		}
	}
	if parse.IsNil(where) {
		return ch, nil
	}
	e, err := b.Condition(where, &expression.Place{Scope: ch.scope, Clause: "WHERE"})
	if err != nil {
		return nil, err
	}
	ch.where = scope.Conjuncts(e)
	return ch, nil
}

// deleteVerb is the verb of DELETE in messages.
const deleteVerb = "delete from"

// changed looks up the table of an UPDATE or DELETE. A stream with corrections takes DELETE, as a
// table would whose key is the offset and whose columns include the hidden ones.
func (b *Binder) changed(n *ast.RangeVar, verb string) (*catalog.Relation, *plan.Scan, error) {
	r, err := b.Relation(n)
	if err != nil || !r.Corrected() || verb != deleteVerb {
		if r, err = b.target(n, verb, catalog.Table); err != nil {
			return nil, nil, err
		}
		return r, scope.ScanOf(r), nil
	}
	table, scan := *r, scope.ScanOf(r)
	table.Kind, table.Columns, table.Key = catalog.Table, r.RowSpace(), scan.Key
	for i := len(r.Columns); i < len(table.Columns); i++ {
		table.Columns[i].Hidden = true
	}
	return &table, scan, nil
}

func columnNames(r *catalog.Relation) []string {
	var out []string
	for _, c := range r.RowSpace() {
		out = append(out, c.Name)
	}
	return out
}

// needsSource reports whether a query has to find the rows.
func (ch *change) needsSource() bool {
	return ch.joins || ch.list.Space.Subqueries > 0 || ch.r.Corrected()
}

// returning binds RETURNING over the row and the columns of FROM.
func (ch *change) returning(list *ast.NodeList) (*statement.Returning, error) {
	types := plan.Types(targetFields(ch.r))
	for _, it := range ch.list.Items[1:] {
		for len(types) <= lastOf(it.Cols) {
			types = append(types, scope.Int8Type) // a number that no column has
		}
		for i, f := range it.Node.Schema() {
			if it.Cols[i] >= 0 {
				types[it.Cols[i]] = f.Type
			}
		}
	}
	return ch.b.returning(list, types, ch.scope)
}

func lastOf(cols []int) int {
	last := -1
	for _, c := range cols {
		last = max(last, c)
	}
	return last
}

// source is the query for the rows: the table's row, the new row (of UPDATE), and, where they are
// asked for, the columns of FROM. Of several rows of FROM for one row of the table the first in
// their order counts.
func (ch *change) source(set []expr.Expr, beside bool) (plan.Node, error) {
	b, list := ch.b, ch.list
	if b.Options.IgnoreJoinConditions {
		list.Conds = nil
	}
	list.Conds = append(list.Conds, ch.where...)
	it, err := b.Joined(list)
	if err != nil {
		return nil, err
	}
	n := ch.first(inPlace(it, list.Space.Width))
	l := b.Linker(n, list.Space, func(e expr.Expr) (expr.Expr, error) { return e, nil })
	fields := n.Schema()
	width := len(ch.r.Columns)
	p := scope.Picked(n, width)
	for i, e := range set {
		if e, err = l.Expr(e); err != nil {
			return nil, err
		}
		p.Exprs, p.Names = append(p.Exprs, e), append(p.Names, ch.r.Columns[i].Name)
		p.Hide = append(p.Hide, false)
	}
	p.Input = l.Node
	if beside {
		unnest.AppendColumns(p, fields[width:], width)
	}
	for i := range p.Hide {
		p.Hide[i] = false
	}
	return b.Finished(p)
}

// inPlace puts the columns of a FROM clause where their numbers are.
func inPlace(it unnest.FromItem, width int) plan.Node {
	fields := it.Node.Schema()
	p := &plan.Project{Input: it.Node}
	pos := it.Positions(width)
	for i, at := range pos {
		if at < 0 {
			p.Exprs = append(p.Exprs, expr.Const{T: scope.Int8Type})
			p.Names = append(p.Names, fmt.Sprintf("none%d", i+1))
			continue
		}
		p.Exprs = append(p.Exprs, scope.ColumnAt(at, fields[at].Type))
		p.Names = append(p.Names, fields[at].Name)
	}
	return p
}

// first keeps the first row of FROM for each row of the table.
func (ch *change) first(n plan.Node) plan.Node {
	if !ch.joins {
		return n
	}
	top := &plan.TopN{Input: n, PartitionBy: ch.r.Key, Limit: 1}
	for i := len(ch.r.Columns); i < len(n.Schema()); i++ {
		top.Keys = append(top.Keys, plan.SortKey{Col: i})
	}
	return top
}

// assigned binds what SET gives a column; one of several in parentheses is that part of the row on
// the right.
func (b *Binder) assigned(n ast.Node, c *expression.Place) (scope.Scalar, error) {
	if m, ok := n.(*ast.MultiAssignRef); ok {
		return b.assignedPart(m, c)
	}
	if _, ok := n.(*ast.SetToDefault); ok {
		return scope.Scalar{At: n.Location(), IsDefault: true}, nil
	}
	return b.Expr(n, c)
}

// assignedPart binds one column of (a, b) = (x, y) or (a, b) = (SELECT ...).
func (b *Binder) assignedPart(m *ast.MultiAssignRef, c *expression.Place) (scope.Scalar, error) {
	at := m.Location()
	src := scope.Unwrapped(m.Source)
	if row := expression.RowOf(src); row != nil {
		if len(scope.Items(row.Args)) != m.Ncolumns {
			return scope.Scalar{}, b.Errorf(at, scope.StateSyntax,
				"number of columns does not match number of values")
		}
		return b.assigned(row.Args.Items[m.Colno-1], c)
	}
	sub, ok := src.(*ast.SubLink)
	if !ok || sub.SubLinkType != ast.EXPR_SUBLINK {
		if m.Ncolumns == 1 {
			return b.Expr(m.Source, c)
		}
		return scope.Scalar{}, b.Errorf(at, scope.StateUnsupported,
			"source for a multiple-column UPDATE item must be a sub-SELECT or ROW() expression")
	}
	q, ok := sub.Subselect.(*ast.SelectStmt)
	if !ok || c.Scope.Space == nil {
		return scope.Scalar{}, b.Errorf(at, scope.StateUnsupported, "cannot use subquery in %s", c.Clause)
	}
	if row, ok := b.volatileRows[sub]; ok {
		return scope.Scalar{Expr: expr.NewField(row, m.Colno-1), At: at}, nil
	}
	if err := b.CountSubquery(at); err != nil {
		return scope.Scalar{}, err
	}
	c.Scope.Space.Subqueries++
	n, err := b.Inner(q, c.Scope)
	if err != nil {
		return scope.Scalar{}, err
	}
	fields := n.Schema()
	if len(fields) != m.Ncolumns {
		return scope.Scalar{}, b.Errorf(at, scope.StateSyntax,
			"number of columns does not match number of values")
	}
	if b.Options.RowOrder && plan.Draws(n) {
		return b.volatilePart(m, sub, n)
	}
	f := fields[m.Colno-1]
	p := &plan.Project{
		Input: n, Names: []string{f.Name}, Exprs: []expr.Expr{scope.ColumnAt(m.Colno-1, f.Type)},
	}
	sq := &scope.Subquery{Node: p, Type: f.Type}
	return scope.Scalar{Expr: b.Around(scope.Outer{At: at, Sub: sq}, f.Type), At: at}, nil
}

// volatilePart binds the first column of (a, b) = (SELECT ...) with volatile functions. All columns
// are fields of one record, so that they come from the same evaluation.
func (b *Binder) volatilePart(
	m *ast.MultiAssignRef, sub *ast.SubLink, n plan.Node,
) (scope.Scalar, error) {
	at := m.Location()
	n, t, err := b.RowsOf(n, at)
	if err != nil {
		return scope.Scalar{}, err
	}
	row := b.Around(scope.Outer{At: at, Sub: &scope.Subquery{Node: n, Type: t}}, t)
	b.volatileRows = map[*ast.SubLink]expr.Expr{sub: row}
	return scope.Scalar{Expr: expr.NewField(row, m.Colno-1), At: at}, nil
}
