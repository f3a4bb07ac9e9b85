package query

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/plan"
	"weir/stream/sql/order"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
)

// Rows is a bound query whose final projection is not built yet. Its consumer can therefore still
// coerce untyped literals: INSERT to the types of the target columns, and UNION to those of the
// other branches.
type Rows struct {
	In    plan.Node
	Outs  []scope.Scalar // expressions over the columns of In
	names []string
}

// project builds the final projection of a query. Outputs that are still untyped become text.
func (b *Binder) project(r *Rows) (plan.Node, error) {
	p := &plan.Project{Input: r.In, Names: r.names}
	for _, s := range r.Outs {
		s, err := b.DefaultToText(s)
		if err != nil {
			return nil, err
		}
		p.Exprs = append(p.Exprs, s.Expr)
	}
	return p, nil
}

// projectColumns is like project for a subquery, whose columns keep the type varchar.
func (b *Binder) projectColumns(r *Rows) (plan.Node, error) {
	for i, s := range r.Outs {
		r.Outs[i] = b.KeepVarchar(s)
	}
	return b.project(r)
}

// relOf wraps a complete plan as Rows.
func relOf(n plan.Node) *Rows {
	r := &Rows{In: n}
	for i, f := range n.Schema() {
		r.Outs = append(r.Outs, scope.Scalar{Expr: scope.ColumnAt(i, f.Type)})
		r.names = append(r.names, f.Name)
	}
	return r
}

// withVarchars is like relOf for a plan whose columns are outputs of from. They stay varchar.
func (b *Binder) withVarchars(from *Rows, n plan.Node) *Rows {
	r := relOf(n)
	for i := range r.Outs {
		r.Outs[i].Varchar = b.Options.ExactValues && from.Outs[i].Varchar
	}
	return r
}

// Subquery binds a query below the root. Without the feature RowOrder, its ORDER BY only determines
// which rows LIMIT keeps.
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
	return b.applyLimit(o)
}

// Rows binds a subquery in FROM and returns its plan and column names.
func (b *Binder) Rows(q *ast.SelectStmt) (plan.Node, []string, error) {
	r, err := b.Subquery(q)
	if err != nil {
		return nil, nil, err
	}
	n, err := b.projectColumns(r)
	// Decorrelation may duplicate the plans inside a subquery, and column pruning would drop unused
	// calls of nextval, so both cases need a plan.Once. Otherwise the plan is evaluated once anyway,
	// and a plan.Once would block predicate pushdown.
	if err == nil && (b.Outer != nil || b.ChangesSequence(n)) {
		n = b.OnceIfVolatile(n)
	}
	return n, r.names, err
}

// applyLimit applies ORDER BY, LIMIT and OFFSET to a query below the root.
func (b *Binder) applyLimit(o *Ordering) (*Rows, error) {
	if b.Options.RowOrder && len(o.Sort.Keys) > 0 && (!o.HasLimit() || o.changesSequence()) {
		return b.sortBeforeProject(o)
	}
	if !o.HasLimit() {
		return &Rows{In: o.In, Outs: o.Outs[:o.visible], names: o.names[:o.visible]}, nil
	}
	n, err := o.node(b)
	if err != nil {
		return nil, err
	}
	return b.withVarchars(o.Rows, scope.VisibleOnly(o.Top(n))), nil
}

// arrayInput binds the query of ARRAY(...), and returns its plan and sort keys.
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
	if err == nil && o.HasLimit() {
		n = o.Top(n)
	}
	return n, o.Sort.Keys, err
}

// body binds a query without its WITH, ORDER BY and LIMIT clauses.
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

// finish builds the plan of a block: aggregation, subqueries, window functions, set-returning
// functions, DISTINCT and EMIT ON WINDOW CLOSE, in that order.
func (b *Binder) finish(blk *Block) (*Rows, error) {
	for i := range blk.Outs { // Fields refer to input columns, which grouping replaces
		blk.Outs[i].Fields = nil
	}
	r, err := b.grouped(blk)
	if err != nil {
		return nil, err
	}
	if r, err = b.joinSubqueries(blk, r); err != nil {
		return nil, err
	}
	if r, err = b.firstRowsBeforeSets(blk, b.windows(blk, r)); err != nil {
		return nil, err
	}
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
			r = b.withVarchars(r, b.DistinctRows(n))
		}
	}
	if err != nil || !blk.emit {
		return r, err
	}
	return b.emitRows(r)
}

// SelectStatement binds a top-level query.
func (b *Binder) SelectStatement(q *ast.SelectStmt) (statement.Statement, error) {
	n, err := b.RootQuery(q)
	if err != nil {
		return nil, err
	}
	if n, err = b.FinishPlanFor(b.PadResult(n), order.Result); err != nil {
		return nil, err
	}
	st := &statement.Select{Plan: n, AsOf: b.Raw.Clauses.AsOf, Lock: b.Locks}
	for _, f := range n.Schema() {
		if !f.Hidden {
			st.Columns = append(st.Columns, f)
		}
	}
	return st, b.planLockedKeys(q, st)
}
