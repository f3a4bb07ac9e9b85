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

// change is an UPDATE or DELETE that is being bound. Its expressions refer to the columns of the
// target table, followed by those of the items in FROM or USING.
type change struct {
	b     *Binder
	r     *catalog.Relation
	scan  *plan.Scan // of r
	list  *unnest.FromList
	scope *scope.Scope
	joins bool // the statement has FROM or USING
	where []expr.Expr
	// keyRange is set if where has a range of keys, which only a query can make use of.
	keyRange bool
	// rescans is set by source if the query has a scan of r other than scan.
	rescans bool
}

// change binds the target table, FROM or USING, and WHERE. The FROM items cannot refer to the
// target table.
func (b *Binder) change(
	target *ast.RangeVar, verb string, from *ast.NodeList, where ast.Node,
) (*change, error) {
	r, scan, err := b.changeTarget(target, verb)
	if err != nil {
		return nil, err
	}
	ch := &change{
		b: b, r: r, list: &unnest.FromList{Space: &scope.Space{}}, joins: scope.HasItems(from),
	}
	ch.scan, ch.scope = scan, b.rowScope(r, target.Alias)
	ch.list.AddItem(scan, ch.scope.Tables[0], columnNames(r), target.Location())
	ch.scope.Outer, ch.scope.Space = b.Outer, ch.list.Space
	if err := b.CountFrom(1, target.Location()); err != nil {
		return nil, err
	}
	left := &scope.Scope{Outer: b.Outer, Space: ch.list.Space}
	for _, n := range scope.Items(from) {
		next, err := b.FromNode(ch.list, n, left)
		if err != nil {
			return nil, err
		}
		if left, err = b.ConcatScopes(left, next, n.Location()); err != nil {
			return nil, err
		}
		if ch.scope, err = b.ConcatScopes(ch.scope, next, n.Location()); err != nil {
			return nil, err
		}
	}
	if parse.IsNil(where) {
		return ch, nil
	}
	if b.hasCTID(r) && !ch.joins {
		where = ch.ctidsAsKeys(where)
	}
	e, err := b.Condition(where, &expression.Context{Scope: ch.scope, Clause: "WHERE"})
	if err != nil {
		return nil, err
	}
	ch.where = scope.Conjuncts(e)
	return ch, ch.addKeysOfCTIDs()
}

// deleteVerb names DELETE in error messages.
const deleteVerb = "delete from"

// changeTarget looks up the target of an UPDATE or DELETE. For DELETE, a stream with corrections is
// treated as a table whose key is the offset and whose columns include the hidden ones.
func (b *Binder) changeTarget(n *ast.RangeVar, verb string) (*catalog.Relation, *plan.Scan, error) {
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

// needsSource reports whether the affected rows must be found by a query.
func (ch *change) needsSource() bool {
	return ch.joins || ch.list.Space.Subqueries > 0 || ch.r.Corrected() || ch.keyRange ||
		ch.scan.Policies != ""
}

// returning binds RETURNING over the target row and the columns of FROM.
func (ch *change) returning(list *ast.NodeList) (*statement.Returning, error) {
	types := plan.Types(targetFields(ch.r))
	for _, it := range ch.list.Items[1:] {
		for len(types) <= lastOf(it.Cols) {
			types = append(types, scope.Int8Type) // filler for an unused column number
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

// source plans the query for the affected rows. It returns the old row, the new row for UPDATE,
// and, if withFrom is set, the columns of FROM. If several rows of FROM match one target row, the
// first in sort order is used.
func (ch *change) source(set []expr.Expr, withFrom bool) (plan.Node, error) {
	b, list := ch.b, ch.list
	if b.Options.IgnoreJoinConditions {
		list.Conds = nil
	}
	list.Conds = append(list.Conds, ch.where...)
	it, err := b.Joined(list)
	if err != nil {
		return nil, err
	}
	n := ch.firstMatch(inClauseOrder(it, list.Space.Width))
	l := b.Linker(n, list.Space, func(e expr.Expr) (expr.Expr, error) { return e, nil })
	fields := n.Schema()
	width := len(ch.r.Columns)
	p := scope.ProjectFirst(n, width)
	for i, e := range set {
		if e, err = l.Expr(e); err != nil {
			return nil, err
		}
		p.Exprs, p.Names = append(p.Exprs, e), append(p.Names, ch.r.Columns[i].Name)
		p.Hide = append(p.Hide, false)
	}
	p.Input = l.Node
	if withFrom {
		unnest.AppendColumns(p, fields[width:], width)
	}
	for i := range p.Hide {
		p.Hide[i] = false
	}
	plan.Walk(p, func(n plan.Node) {
		if s, ok := n.(*plan.Scan); ok && s.Relation == ch.r.ID && s != ch.scan {
			ch.rescans = true
		}
	})
	return b.FinishPlan(p)
}

// inClauseOrder projects a joined FROM clause so that each column's index equals its number in the
// clause.
func inClauseOrder(it unnest.FromItem, width int) plan.Node {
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

// firstMatch keeps the first matching row of FROM for each target row.
func (ch *change) firstMatch(n plan.Node) plan.Node {
	if !ch.joins {
		return n
	}
	top := &plan.TopN{Input: n, PartitionBy: ch.r.Key, Limit: 1}
	for i := len(ch.r.Columns); i < len(n.Schema()); i++ {
		top.Keys = append(top.Keys, plan.SortKey{Col: i})
	}
	return top
}

// setValue binds the value that SET assigns to one column. In a multiple-column assignment, that is
// the corresponding field of the right side.
func (b *Binder) setValue(n ast.Node, c *expression.Context) (scope.Scalar, error) {
	if m, ok := n.(*ast.MultiAssignRef); ok {
		return b.multiSetValue(m, c)
	}
	if _, ok := n.(*ast.SetToDefault); ok {
		return scope.Scalar{At: n.Location(), IsDefault: true}, nil
	}
	return b.Expr(n, c)
}

// multiSetValue binds one column of (a, b) = (x, y) or (a, b) = (SELECT ...).
func (b *Binder) multiSetValue(m *ast.MultiAssignRef, c *expression.Context) (scope.Scalar, error) {
	at := m.Location()
	src := scope.StripParens(m.Source)
	if row := expression.RowOf(src); row != nil {
		if len(scope.Items(row.Args)) != m.Ncolumns {
			return scope.Scalar{}, b.Errorf(at, scope.StateSyntax,
				"number of columns does not match number of values")
		}
		return b.setValue(row.Args.Items[m.Colno-1], c)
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
		return b.volatileSetValue(m, sub, n)
	}
	f := fields[m.Colno-1]
	p := &plan.Project{
		Input: n, Names: []string{f.Name}, Exprs: []expr.Expr{scope.ColumnAt(m.Colno-1, f.Type)},
	}
	sq := &scope.Subquery{Node: p, Type: f.Type}
	return scope.Scalar{Expr: b.NewOuterRef(scope.OuterRef{At: at, Sub: sq}, f.Type), At: at}, nil
}

// volatileSetValue binds the first column of (a, b) = (SELECT ...) if the subquery is volatile. All
// columns become fields of one record, so that they come from the same evaluation.
func (b *Binder) volatileSetValue(
	m *ast.MultiAssignRef, sub *ast.SubLink, n plan.Node,
) (scope.Scalar, error) {
	at := m.Location()
	n, t, err := b.AsRecord(n, at)
	if err != nil {
		return scope.Scalar{}, err
	}
	row := b.NewOuterRef(scope.OuterRef{At: at, Sub: &scope.Subquery{Node: n, Type: t}}, t)
	b.volatileRows = map[*ast.SubLink]expr.Expr{sub: row}
	return scope.Scalar{Expr: expr.NewField(row, m.Colno-1), At: at}, nil
}
