package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/plan"
	"weir/stream/sql/order"
	"weir/stream/sql/statement"
)

// rows is a bound query whose final projection is not built yet. Its consumer can therefore still
// coerce untyped literals: INSERT to the types of the target columns, and UNION to those of the
// other branches.
type rows struct {
	in    plan.Node
	outs  []scalar // expressions over the columns of In
	names []string
}

// project builds the final projection of a query. Outputs that are still untyped become text.
func (b *binder) project(r *rows) (plan.Node, error) {
	p := &plan.Project{Input: r.in, Names: r.names}
	for _, s := range r.outs {
		s, err := b.defaultToText(s)
		if err != nil {
			return nil, err
		}
		p.Exprs = append(p.Exprs, s.expr)
	}
	return p, nil
}

// projectColumns is like project, but the columns keep the type varchar.
func (b *binder) projectColumns(r *rows) (plan.Node, error) {
	for i, s := range r.outs {
		r.outs[i] = b.keepVarchar(s)
	}
	return b.project(r)
}

// relOf wraps a complete plan as Rows.
func relOf(n plan.Node) *rows {
	r := &rows{in: n}
	for i, f := range n.Schema() {
		r.outs = append(r.outs, scalar{expr: ColumnAt(i, f.Type)})
		r.names = append(r.names, f.Name)
	}
	return r
}

// withVarchars is like relOf for a plan whose columns are outputs of from. They stay varchar.
func (b *binder) withVarchars(from *rows, n plan.Node) *rows {
	r := relOf(n)
	for i := range r.outs {
		r.outs[i].varchar = !b.rules.Has(legacy.VarcharBecomesText) && from.outs[i].varchar
	}
	return r
}

// subquery binds a query below the root.
func (b *binder) subquery(q *ast.SelectStmt) (*rows, error) {
	leave, err := b.withClause(q.WithClause)
	if err != nil {
		return nil, err
	}
	defer leave()
	o, err := b.orderedBody(q, false)
	if err != nil {
		return nil, err
	}
	return b.applyLimit(o)
}

// rows binds a subquery in FROM and returns its plan and column names.
func (b *binder) rows(q *ast.SelectStmt) (plan.Node, []string, error) {
	r, err := b.subquery(q)
	if err != nil {
		return nil, nil, err
	}
	n, err := b.projectColumns(r)
	// Decorrelation may duplicate the plans inside a subquery, and column pruning would drop unused
	// calls of nextval, so both cases need a plan.Once. Otherwise the plan is evaluated once anyway,
	// and a plan.Once would block predicate pushdown.
	if err == nil && (b.outer != nil || b.changesSequence(n)) {
		n = b.onceIfVolatile(n)
	}
	return n, r.names, err
}

// applyLimit applies ORDER BY, LIMIT and OFFSET to a query below the root.
func (b *binder) applyLimit(o *ordering) (*rows, error) {
	if err := b.checkWritingLimit(o); err != nil {
		return nil, err
	}
	if !b.rules.Has(legacy.RowsLoseOrder) && len(o.sort.Keys) > 0 &&
		(!o.hasLimit() || o.changesSequence()) || o.hasLimit() && o.callsRoutine() {
		return b.sortBeforeProject(o)
	}
	if !o.hasLimit() {
		return &rows{in: o.in, outs: o.outs[:o.visible], names: o.names[:o.visible]}, nil
	}
	n, err := o.node(b)
	if err != nil {
		return nil, err
	}
	return b.withVarchars(o.rows, visibleOnly(o.top(n))), nil
}

// arrayInput binds the query of ARRAY(...), and returns its plan and sort keys.
func (b *binder) arrayInput(q *ast.SelectStmt) (plan.Node, []plan.SortKey, error) {
	leave, err := b.withClause(q.WithClause)
	if err != nil {
		return nil, nil, err
	}
	defer leave()
	o, err := b.orderedBody(q, false)
	if err != nil {
		return nil, nil, err
	}
	n, err := o.node(b)
	if err == nil && o.hasLimit() {
		n = o.top(n)
	}
	return n, o.sort.Keys, err
}

// body binds a query without its WITH, ORDER BY and LIMIT clauses.
func (b *binder) body(q *ast.SelectStmt) (*rows, error) {
	switch {
	case q.Op != ast.SETOP_NONE:
		return b.setOperation(q)
	case HasItems(q.ValuesLists):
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

// finish builds the plan of a block: aggregation, subqueries, window functions, QUALIFY,
// set-returning functions, DISTINCT and EMIT ON WINDOW CLOSE, in that order.
func (b *binder) finish(blk *block) (*rows, error) {
	for i := range blk.outs { // Fields refer to input columns, which grouping replaces
		blk.outs[i].fields = nil
	}
	blk.holdQualify()
	r, err := b.grouped(blk)
	if err != nil {
		return nil, err
	}
	if r, err = b.joinSubqueries(blk, r); err != nil {
		return nil, err
	}
	if r, err = b.firstRowsBeforeSets(blk, blk.applyQualify(b.windows(blk, r))); err != nil {
		return nil, err
	}
	b.PayPlan(r.in)
	b.paySets(blk)
	r = b.setRows(blk, r)
	b.PayPlan(r.in)
	switch {
	case blk.on != nil:
		r, err = b.firstRows(blk, r)
	case blk.distinct:
		var n plan.Node
		if n, err = b.project(r); err == nil {
			r = b.withVarchars(r, b.distinctRows(n))
		}
	}
	if err != nil || !blk.emit {
		return r, err
	}
	return b.emitRows(r)
}

// selectStatement binds a top-level query.
func (b *binder) selectStatement(q *ast.SelectStmt) (statement.Statement, error) {
	n, err := b.rootQuery(q)
	if err != nil {
		return nil, err
	}
	if n, err = b.finishPlanFor(b.padResult(n), order.Result); err != nil {
		return nil, err
	}
	st := &statement.Select{Plan: n, AsOf: b.raw.Clauses.AsOf, Lock: b.locks}
	for _, f := range n.Schema() {
		if !f.Hidden {
			st.Columns = append(st.Columns, f)
		}
	}
	return st, b.planLockedKeys(q, st)
}
