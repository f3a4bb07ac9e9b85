package bind

import (
	"fmt"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// ordering is a bound query with its ORDER BY and LIMIT. The first visible outputs are its select
// list, and the remaining ones are only sort keys.
type ordering struct {
	*rows
	visible int
	sort    plan.Sort // Sort.Input is not set
}

// hasLimit reports whether the query has a LIMIT or OFFSET.
func (o *ordering) hasLimit() bool { return o.sort.Limit >= 0 || o.sort.Offset > 0 }

// node builds the projection of the query. Outputs that are only sort keys are hidden.
func (o *ordering) node(b *binder) (plan.Node, error) {
	project := b.projectColumns
	if b.rules.Has(legacy.TypesLoseDeclaredNames) {
		project = b.project
	}
	n, err := project(o.rows)
	if p, ok := n.(*plan.Project); ok && len(p.Exprs) > o.visible {
		p.Hide = make([]bool, len(p.Exprs))
		for i := o.visible; i < len(p.Exprs); i++ {
			p.Hide[i] = true
		}
	}
	return n, err
}

// top applies LIMIT and OFFSET to n with a TopN node, which is not restricted to the root of a
// plan.
func (o *ordering) top(n plan.Node) plan.Node {
	t := &plan.TopN{Input: n, Keys: o.sort.Keys, Limit: o.sort.Limit, Offset: o.sort.Offset}
	if o.sort.Ties {
		t.Kind = plan.Rank
	}
	return t
}

// rootQuery binds a top-level query with its ORDER BY and LIMIT.
func (b *binder) rootQuery(q *ast.SelectStmt) (plan.Node, error) {
	leave, err := b.withClause(q.WithClause)
	if err != nil {
		return nil, err
	}
	defer leave()
	o, err := b.orderedBody(q, b.raw.Clauses.EmitOnClose)
	if err == nil {
		err = b.checkWritingLimit(o)
	}
	if err != nil {
		return nil, err
	}
	n, err := o.node(b)
	if err != nil {
		return nil, err
	}
	if n = b.keepWindowTimes(n); len(o.sort.Keys) == 0 && !o.hasLimit() {
		return n, nil
	}
	s := o.sort
	s.Input = n
	return &s, nil
}

// ordered binds a query with its ORDER BY and LIMIT, for a caller that needs the rows in that
// order. leave removes its CTEs from the scope.
func (b *binder) ordered(q *ast.SelectStmt) (o *ordering, leave func(), err error) {
	if leave, err = b.withClause(q.WithClause); err != nil {
		return nil, nil, err
	}
	if o, err = b.orderedBody(q, false); err == nil && !b.rules.Has(legacy.VolatileEvaluatedTwice) &&
		o.volatileKey() {
		_, err = b.keyColumns(o) // the caller uses a key both for sorting and as an output
	}
	if err != nil {
		leave()
	}
	return o, leave, err
}

// selectList returns the outputs without the extra sort keys.
func (o *ordering) selectList() []scalar { return o.outs[:o.visible] }

// orderedBody binds a query without its WITH clause.
func (b *binder) orderedBody(q *ast.SelectStmt, emit bool) (*ordering, error) {
	o := &ordering{sort: plan.Sort{Limit: -1}}
	var err error
	if q.Op != ast.SETOP_NONE || HasItems(q.ValuesLists) {
		if o.rows, err = b.body(q); err == nil {
			o.visible = len(o.outs)
			err = b.sortNames(q, o)
		}
		if err == nil && emit {
			o.rows, err = b.emitRows(o.rows)
		}
	} else {
		err = b.sortBlock(q, o, emit)
	}
	if err != nil {
		return nil, err
	}
	b.PayPlan(o.in)
	for _, s := range o.outs {
		b.Pay(columnTicks)
		b.PayExpr(s.expr)
	}
	return o, b.limits(q, &o.sort)
}

// sortNames binds the ORDER BY of VALUES or a set operation, which can refer only to output
// columns.
func (b *binder) sortNames(q *ast.SelectStmt, o *ordering) error {
	for _, n := range Items(q.SortClause) {
		by, ok := n.(*ast.SortBy)
		if !ok {
			continue
		}
		i, ok, err := b.sortOutput(by.Node, o.outs, o.names)
		if err != nil {
			return err
		}
		if !ok {
			return b.unsupported(by.Node.Location(), "ORDER BY an expression over UNION is",
				"Order by the name or the number of a column of the result.")
		}
		if err := b.appendSortKey(&o.sort, by, i); err != nil {
			return err
		}
	}
	return nil
}

// sortOutput interprets a sort key as the position or name of an output column. The boolean result
// is false if it is neither.
func (b *binder) sortOutput(n ast.Node, outs []scalar, names []string) (int, bool, error) {
	if !b.rules.Has(legacy.SortKeyInParenthesesMisread) {
		n = StripParens(n)
	}
	if i, ok, err := b.ordinal(n, len(outs), "ORDER BY"); ok || err != nil {
		return i, ok, err
	}
	if ref, ok := n.(*ast.ColumnRef); ok {
		if parts, star := NameParts(ref.Fields); len(parts) == 1 && !star {
			i, err := b.outputNamed(outs, names, parts[0], n.Location(), "ORDER BY")
			return i, i >= 0, err
		}
	}
	return -1, false, nil
}

// sortBlock binds a SELECT and its ORDER BY. Sort expressions that are not in the select list are
// appended as extra outputs.
func (b *binder) sortBlock(q *ast.SelectStmt, o *ordering, emit bool) error {
	blk, err := b.block(q)
	if err != nil {
		return err
	}
	blk.emit = emit
	o.visible = blk.visible
	for _, n := range Items(q.SortClause) {
		by, ok := n.(*ast.SortBy)
		if !ok {
			continue
		}
		col, err := b.sortColumn(blk, by, o.visible)
		if err == nil {
			col, err = b.sortRank(blk, col)
		}
		if err != nil {
			return err
		}
		if err := b.appendSortKey(&o.sort, by, col); err != nil {
			return err
		}
	}
	o.rows, err = b.finish(blk)
	return err
}

// sortColumn returns the index of the output that a sort key refers to, and adds an output if
// necessary.
func (b *binder) sortColumn(blk *block, by *ast.SortBy, visible int) (int, error) {
	i, ok, err := b.sortOutput(by.Node, blk.outs[:visible], blk.names[:visible])
	if ok || err != nil {
		return i, err
	}
	e, err := b.bindExpr(by.Node, blk.ctx("ORDER BY"))
	if err != nil {
		return 0, err
	}
	if e, err = b.defaultToText(e); err != nil {
		return 0, err
	}
	for i, o := range blk.outs {
		if b.equal(o.expr, e.expr) {
			return i, nil
		}
	}
	if blk.distinct {
		return 0, b.errorf(by.Node.Location(), stateBadReference,
			"for SELECT DISTINCT, ORDER BY expressions must appear in select list")
	}
	blk.outs = append(blk.outs, e)
	blk.names = append(blk.names, fmt.Sprintf("order%d", len(blk.outs)-visible))
	return len(blk.outs) - 1, nil
}

// sortRank returns the output to sort by in place of col. For an enum, that is a new output with
// the position of its label.
func (b *binder) sortRank(blk *block, col int) (int, error) {
	s := blk.outs[col]
	if blk.distinct || s.untyped() || s.typ().EnumNumber() == 0 ||
		!b.rules.Has(legacy.EnumsSortAsText) && expr.Draws(s.expr) { // left to order.ByRanks
		return col, nil
	}
	b.PayExpr(s.expr)
	s, err := b.enumPosition(s)
	if err != nil {
		return 0, err
	}
	blk.outs, blk.names = append(blk.outs, s), append(blk.names, fmt.Sprintf("rank%d", len(blk.outs)))
	return len(blk.outs) - 1, nil
}

// limits binds LIMIT and OFFSET, which must be constants.
func (b *binder) limits(q *ast.SelectStmt, s *plan.Sort) error {
	if q.LimitOption == ast.LIMIT_OPTION_WITH_TIES {
		if s.Ties = true; len(s.Keys) == 0 {
			return b.errorf(q.LimitCount.Location(), stateSyntax,
				"WITH TIES cannot be specified without ORDER BY clause")
		}
	}
	limit, ok, err := b.rowCount(q.LimitCount, "LIMIT", stateBadLimit)
	if err != nil {
		return err
	}
	if ok {
		s.Limit = limit
	}
	s.Offset, _, err = b.rowCount(q.LimitOffset, "OFFSET", stateBadOffset)
	return err
}

// rowCount evaluates LIMIT or OFFSET. The boolean result is false if the clause is absent, NULL or
// ALL.
func (b *binder) rowCount(n ast.Node, clause, state string) (int64, bool, error) {
	if parse.IsNil(n) {
		return 0, false, nil
	}
	at := n.Location()
	e, err := b.bindExpr(n, &exprContext{scope: &scope{}, clause: clause})
	if err != nil {
		return 0, false, err
	}
	cast, err := b.coerceAssign(e, Int8Type)
	if err != nil {
		return 0, false, err
	}
	d, ok := b.constantOf(cast)
	if !ok {
		if !expr.IsConst(cast) {
			return 0, false, b.errorf(at, stateBadReference, "argument of %s must be a constant",
				clause)
		}
		_, fault := expr.EvalRow(cast, nil, b.env())
		return 0, false, b.positioned(at, fault)
	}
	if d.Kind == value.Null {
		return 0, false, nil
	}
	if d.I < 0 {
		return 0, false, b.errorf(at, state, "%s must not be negative", clause)
	}
	return d.I, true, nil
}
