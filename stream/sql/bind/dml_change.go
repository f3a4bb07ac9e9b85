package bind

import (
	"fmt"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

// changedRows is an UPDATE or DELETE that is being bound. Its expressions refer to the columns of
// the target table, followed by those of the items in FROM or USING.
type changedRows struct {
	b     *binder
	r     *catalog.Relation
	scan  *plan.Scan  // of r
	reads *plan.Named // of r, or of the view that the statement names
	list  *fromList
	scope *scope
	joins bool // the statement has FROM or USING
	where []expr.Expr
	// keyRange is set if where has a range of keys, which only a query can make use of.
	keyRange bool
	// rescans is set by source if the query has a scan of r other than scan.
	rescans bool
}

// bindChangedRows binds the target table, FROM or USING, and WHERE. The FROM items cannot refer to
// the target table.
func (b *binder) bindChangedRows(
	target *ast.RangeVar, verb string, from *ast.NodeList, where ast.Node,
) (*changedRows, error) {
	r, scan, err := b.changeTarget(target, verb)
	if err != nil {
		return nil, err
	}
	ch := &changedRows{
		b: b, r: r, list: &fromList{space: &space{}}, joins: HasItems(from),
	}
	ch.scan, ch.scope = scan, b.targetScope(r, target.Alias)
	if !r.Corrected() {
		ch.reads = b.namedIn(r)
	}
	if scan.Through = b.pathTo(r); scan.Through == nil {
		scan.Named = ch.reads
	}
	ch.list.addItem(scan, ch.scope.tables[0], columnNames(r), target.Location())
	ch.scope.outer, ch.scope.space = b.outer, ch.list.space
	if err := b.countFrom(1, target.Location()); err != nil {
		return nil, err
	}
	left := &scope{outer: b.outer, space: ch.list.space}
	for _, n := range Items(from) {
		next, err := b.fromNode(ch.list, n, left)
		if err != nil {
			return nil, err
		}
		if left, err = b.concatScopes(left, next, n.Location()); err != nil {
			return nil, err
		}
		if ch.scope, err = b.concatScopes(ch.scope, next, n.Location()); err != nil {
			return nil, err
		}
	}
	if parse.IsNil(where) {
		return ch, nil
	}
	if b.hasCTID(r) && !ch.joins {
		where = ch.ctidsAsKeys(where)
	}
	e, err := b.bindCondition(where, &exprContext{scope: ch.scope, clause: "WHERE"})
	if err != nil {
		return nil, err
	}
	ch.where = Conjuncts(e)
	return ch, ch.addKeysOfCTIDs()
}

// deleteVerb names DELETE in error messages.
const deleteVerb = "delete from"

// changeTarget looks up the target of an UPDATE or DELETE. For DELETE, a stream with corrections is
// treated as a table whose key is the offset and whose columns include the hidden ones.
func (b *binder) changeTarget(n *ast.RangeVar, verb string) (*catalog.Relation, *plan.Scan, error) {
	r, err := b.relation(n)
	if err != nil || !r.Corrected() || verb != deleteVerb {
		if r, err = b.writeTarget(n, verb, catalog.Table); err != nil {
			return nil, nil, err
		}
		return r, ScanOf(r), nil
	}
	table, scan := *r, ScanOf(r)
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
func (ch *changedRows) needsSource() bool {
	return ch.joins || ch.list.space.subqueries > 0 || ch.r.Corrected() || ch.keyRange ||
		ch.scan.Policies != "" || ch.scan.Through != nil ||
		len(ch.where) > 1 && slices.ContainsFunc(ch.where, expr.CallsRoutine) // see linker.filter
}

// returning binds RETURNING over the target row and the columns of FROM.
func (ch *changedRows) returning(list *ast.NodeList) (*statement.Returning, error) {
	types := plan.Types(targetFields(ch.r))
	for _, it := range ch.list.items[1:] {
		for len(types) <= lastOf(it.cols) {
			types = append(types, Int8Type) // filler for an unused column number
		}
		for i, f := range it.node.Schema() {
			if it.cols[i] >= 0 {
				types[it.cols[i]] = f.Type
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
func (ch *changedRows) source(set []expr.Expr, withFrom bool) (plan.Node, error) {
	b, list := ch.b, ch.list
	if b.rules.Has(legacy.WritesIgnoreJoinConditions) {
		list.conds = nil
	}
	list.conds = append(list.conds, ch.where...)
	it, err := b.joined(list)
	if err != nil {
		return nil, err
	}
	n := ch.firstMatch(inClauseOrder(it, list.space.width))
	l := b.linker(n, list.space, func(e expr.Expr) (expr.Expr, error) { return e, nil })
	fields := n.Schema()
	width := len(ch.r.Columns)
	p := projectFirst(n, width)
	for i, e := range set {
		if e, err = l.expr(e); err != nil {
			return nil, err
		}
		p.Exprs, p.Names = append(p.Exprs, e), append(p.Names, ch.r.Columns[i].Name)
		p.Hide = append(p.Hide, false)
	}
	p.Input = l.node
	if withFrom {
		appendColumns(p, fields[width:], width)
	}
	for i := range p.Hide {
		p.Hide[i] = false
	}
	plan.Walk(p, func(n plan.Node) {
		if s, ok := n.(*plan.Scan); ok && s.Relation == ch.r.ID && s != ch.scan {
			ch.rescans = true
		}
	})
	return b.finishPlan(p)
}

// inClauseOrder projects a joined FROM clause so that each column's index equals its number in the
// clause.
func inClauseOrder(it fromItem, width int) plan.Node {
	fields := it.node.Schema()
	p := &plan.Project{Input: it.node}
	pos := it.positions(width)
	for i, at := range pos {
		if at < 0 {
			p.Exprs = append(p.Exprs, expr.Const{T: Int8Type})
			p.Names = append(p.Names, fmt.Sprintf("none%d", i+1))
			continue
		}
		p.Exprs = append(p.Exprs, ColumnAt(at, fields[at].Type))
		p.Names = append(p.Names, fields[at].Name)
	}
	return p
}

// firstMatch keeps the first matching row of FROM for each target row.
func (ch *changedRows) firstMatch(n plan.Node) plan.Node {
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
func (b *binder) setValue(n ast.Node, c *exprContext) (scalar, error) {
	if m, ok := n.(*ast.MultiAssignRef); ok {
		return b.multiSetValue(m, c)
	}
	if _, ok := n.(*ast.SetToDefault); ok {
		return scalar{at: n.Location(), isDefault: true}, nil
	}
	return b.bindExpr(n, c)
}

// multiSetValue binds one column of (a, b) = (x, y) or (a, b) = (SELECT ...).
func (b *binder) multiSetValue(m *ast.MultiAssignRef, c *exprContext) (scalar, error) {
	at := m.Location()
	src := StripParens(m.Source)
	if row := rowOf(src); row != nil {
		if len(Items(row.Args)) != m.Ncolumns {
			return scalar{}, b.errorf(at, stateSyntax,
				"number of columns does not match number of values")
		}
		return b.setValue(row.Args.Items[m.Colno-1], c)
	}
	sub, ok := src.(*ast.SubLink)
	if !ok || sub.SubLinkType != ast.EXPR_SUBLINK {
		if m.Ncolumns == 1 {
			return b.bindExpr(m.Source, c)
		}
		return scalar{}, b.errorf(at, stateUnsupported,
			"source for a multiple-column UPDATE item must be a sub-SELECT or ROW() expression")
	}
	q, ok := sub.Subselect.(*ast.SelectStmt)
	if !ok || c.scope.space == nil {
		return scalar{}, b.errorf(at, stateUnsupported, "cannot use subquery in %s", c.clause)
	}
	if row, ok := b.volatileRows[sub]; ok {
		return scalar{expr: expr.NewField(row, m.Colno-1), at: at}, nil
	}
	if err := b.countSubquery(at); err != nil {
		return scalar{}, err
	}
	c.scope.space.subqueries++
	n, err := b.inner(q, c.scope)
	if err != nil {
		return scalar{}, err
	}
	fields := n.Schema()
	if len(fields) != m.Ncolumns {
		return scalar{}, b.errorf(at, stateSyntax,
			"number of columns does not match number of values")
	}
	if !b.rules.Has(legacy.VolatileEvaluatedTwice) && plan.Draws(n) {
		return b.volatileSetValue(m, sub, n)
	}
	f := fields[m.Colno-1]
	p := &plan.Project{
		Input: n, Names: []string{f.Name}, Exprs: []expr.Expr{ColumnAt(m.Colno-1, f.Type)},
	}
	sq := &subquery{node: p, typ: f.Type}
	return scalar{expr: b.newOuterRef(outerRef{at: at, sub: sq}, f.Type), at: at}, nil
}

// volatileSetValue binds the first column of (a, b) = (SELECT ...) if the subquery is volatile. All
// columns become fields of one record, so that they come from the same evaluation.
func (b *binder) volatileSetValue(
	m *ast.MultiAssignRef, sub *ast.SubLink, n plan.Node,
) (scalar, error) {
	at := m.Location()
	n, t, err := b.asRecord(n, at)
	if err != nil {
		return scalar{}, err
	}
	row := b.newOuterRef(outerRef{at: at, sub: &subquery{node: n, typ: t}}, t)
	b.volatileRows = map[*ast.SubLink]expr.Expr{sub: row}
	return scalar{expr: expr.NewField(row, m.Colno-1), at: at}, nil
}
