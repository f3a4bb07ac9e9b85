package query

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/plan"
	"weir/stream/sql/order"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
)

// Rows is a bound query before its last projection, so that whoever uses it can still give types
// to literals: INSERT those of its target, UNION those of the other branches.
type Rows struct {
	In    plan.Node
	Outs  []scope.Scalar // over the columns of in
	names []string
}

// project makes the projection of a query. What is left untyped becomes text.
func (b *Binder) project(r *Rows) (plan.Node, error) {
	p := &plan.Project{Input: r.In, Names: r.names}
	for _, s := range r.Outs {
		s, err := b.Settled(s)
		if err != nil {
			return nil, err
		}
		p.Exprs = append(p.Exprs, s.Expr)
	}
	return p, nil
}

// relOf is a finished node as a query.
func relOf(n plan.Node) *Rows {
	r := &Rows{In: n}
	for i, f := range n.Schema() {
		r.Outs = append(r.Outs, scope.Scalar{Expr: scope.ColumnAt(i, f.Type)})
		r.names = append(r.names, f.Name)
	}
	return r
}

// Subquery binds a query below the root. Without the feature RowOrder, its ORDER BY only decides
// what LIMIT leaves.
func (b *Binder) Subquery(q *ast.SelectStmt) (*Rows, error) {
	leave, err := b.WithClause(q.WithClause)
	if err != nil {
		return nil, err
	}
	defer leave()
	o, err := b.ordered(q, false)
	if err != nil {
		return nil, err
	}
	return b.limited(o)
}

// Rows binds a query in FROM and names its columns.
func (b *Binder) Rows(q *ast.SelectStmt) (plan.Node, []string, error) {
	r, err := b.Subquery(q)
	if err != nil {
		return nil, nil, err
	}
	n, err := b.project(r)
	// Unnesting may copy what stands in a subquery, and pruning would drop unread calls of nextval.
	// Elsewhere it is read once anyway, and conditions should still move into it.
	if err == nil && (b.Outer != nil || b.ChangesSequence(n)) {
		n = b.Stable(n)
	}
	return n, r.names, err
}

// limited cuts a query below the root.
func (b *Binder) limited(o *Ordering) (*Rows, error) {
	if b.Options.RowOrder && len(o.Sort.Keys) > 0 && (!o.Cuts() || o.changesSequence()) {
		return b.sortedFirst(o)
	}
	if !o.Cuts() {
		return &Rows{In: o.In, Outs: o.Outs[:o.visible], names: o.names[:o.visible]}, nil
	}
	n, err := o.node(b)
	if err != nil {
		return nil, err
	}
	return relOf(scope.VisibleOnly(o.Top(n))), nil
}

// arrayInput binds the query of ARRAY(...): its rows, and what orders them.
func (b *Binder) arrayInput(q *ast.SelectStmt) (plan.Node, []plan.SortKey, error) {
	leave, err := b.WithClause(q.WithClause)
	if err != nil {
		return nil, nil, err
	}
	defer leave()
	o, err := b.ordered(q, false)
	if err != nil {
		return nil, nil, err
	}
	n, err := o.node(b)
	if err == nil && o.Cuts() {
		n = o.Top(n)
	}
	return n, o.Sort.Keys, err
}

// body binds a query without its WITH, ORDER BY and LIMIT.
func (b *Binder) body(q *ast.SelectStmt) (*Rows, error) {
	switch {
	case q.Op != ast.SETOP_NONE:
		return b.setOperation(q)
	case scope.HasItems(q.ValuesLists):
		return b.values(q)
	}
	blk, err := b.block(q)
	if err != nil {
		return nil, err
	}
	r, err := b.finish(blk)
	if err != nil {
		return nil, err
	}
	return r.shown(blk), nil
}

// finish turns a block into a query: its grouping, window and set-returning functions, then
// DISTINCT, then EMIT ON WINDOW CLOSE.
func (b *Binder) finish(blk *Block) (*Rows, error) {
	for i := range blk.Outs { // what is over groups now is not what stood in the row
		blk.Outs[i].Fields = nil
	}
	r, err := b.grouped(blk)
	if err != nil {
		return nil, err
	}
	if r, err = b.linked(blk, r); err != nil {
		return nil, err
	}
	r = b.windows(blk, r)
	b.PayPlan(r.In)
	b.paySets(blk)
	r = b.setRows(blk, r)
	b.PayPlan(r.In)
	switch {
	case blk.on != nil:
		r, err = b.firstRows(blk, r)
	case blk.distinct:
		var n plan.Node
		if n, err = b.project(r); err == nil {
			r = relOf(b.DistinctRows(n))
		}
	}
	if err != nil || !blk.emit {
		return r, err
	}
	return b.emitRows(r)
}

// SelectStatement binds a query as a statement.
func (b *Binder) SelectStatement(q *ast.SelectStmt) (statement.Statement, error) {
	n, err := b.RootQuery(q)
	if err != nil {
		return nil, err
	}
	if n, err = b.FinishedFor(n, order.Result); err != nil {
		return nil, err
	}
	st := &statement.Select{Plan: n, AsOf: b.Raw.Clauses.AsOf, Lock: b.Locks}
	for _, f := range n.Schema() {
		if !f.Hidden {
			st.Columns = append(st.Columns, f)
		}
	}
	return st, b.held(q, st)
}
