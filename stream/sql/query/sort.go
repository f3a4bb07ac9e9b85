package query

import (
	"fmt"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/expression"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// Ordering is a bound query with its ORDER BY and LIMIT. The first visible outputs are its select
// list, and the remaining ones are only sort keys.
type Ordering struct {
	*Rows
	visible int
	Sort    plan.Sort // Sort.Input is not set
}

// HasLimit reports whether the query has a LIMIT or OFFSET.
func (o *Ordering) HasLimit() bool { return o.Sort.Limit >= 0 || o.Sort.Offset > 0 }

// node builds the projection of the query. Outputs that are only sort keys are hidden.
func (o *Ordering) node(b *Binder) (plan.Node, error) {
	n, err := b.project(o.Rows)
	if p, ok := n.(*plan.Project); ok && len(p.Exprs) > o.visible {
		p.Hide = make([]bool, len(p.Exprs))
		for i := o.visible; i < len(p.Exprs); i++ {
			p.Hide[i] = true
		}
	}
	return n, err
}

// Top applies LIMIT and OFFSET to n with a TopN node, which is not restricted to the root of a
// plan.
func (o *Ordering) Top(n plan.Node) plan.Node {
	t := &plan.TopN{Input: n, Keys: o.Sort.Keys, Limit: o.Sort.Limit, Offset: o.Sort.Offset}
	if o.Sort.Ties {
		t.Kind = plan.Rank
	}
	return t
}

// RootQuery binds a top-level query with its ORDER BY and LIMIT.
func (b *Binder) RootQuery(q *ast.SelectStmt) (plan.Node, error) {
	leave, err := b.WithClause(q.WithClause)
	if err != nil {
		return nil, err
	}
	defer leave()
	o, err := b.ordered(q, b.Raw.Clauses.EmitOnClose)
	if err != nil {
		return nil, err
	}
	n, err := o.node(b)
	if err != nil || len(o.Sort.Keys) == 0 && !o.HasLimit() {
		return n, err
	}
	s := o.Sort
	s.Input = n
	return &s, nil
}

// Ordered binds a query with its ORDER BY and LIMIT, for a caller that needs the rows in that
// order. leave removes its CTEs from the scope.
func (b *Binder) Ordered(q *ast.SelectStmt) (o *Ordering, leave func(), err error) {
	if leave, err = b.WithClause(q.WithClause); err != nil {
		return nil, nil, err
	}
	if o, err = b.ordered(q, false); err == nil && b.Options.RowOrder && o.volatileKey() {
		_, err = b.keyColumns(o) // the caller uses a key both for sorting and as an output
	}
	if err != nil {
		leave()
	}
	return o, leave, err
}

// SelectList returns the outputs without the extra sort keys.
func (o *Ordering) SelectList() []scope.Scalar { return o.Outs[:o.visible] }

// ordered binds a query without its WITH clause.
func (b *Binder) ordered(q *ast.SelectStmt, emit bool) (*Ordering, error) {
	o := &Ordering{Sort: plan.Sort{Limit: -1}}
	var err error
	if q.Op != ast.SETOP_NONE || scope.HasItems(q.ValuesLists) {
		if o.Rows, err = b.body(q); err == nil {
			o.visible = len(o.Outs)
			err = b.sortNames(q, o)
		}
		if err == nil && emit {
			o.Rows, err = b.emitRows(o.Rows)
		}
	} else {
		err = b.sortBlock(q, o, emit)
	}
	if err != nil {
		return nil, err
	}
	b.PayPlan(o.In)
	for _, s := range o.Outs {
		b.Pay(scope.ColumnTicks)
		b.PayExpr(s.Expr)
	}
	return o, b.limits(q, &o.Sort)
}

// sortNames binds the ORDER BY of VALUES or a set operation, which can refer only to output
// columns.
func (b *Binder) sortNames(q *ast.SelectStmt, o *Ordering) error {
	for _, n := range scope.Items(q.SortClause) {
		by, ok := n.(*ast.SortBy)
		if !ok {
			continue
		}
		i, ok, err := b.sortOutput(by.Node, o.Outs, o.names)
		if err != nil {
			return err
		}
		if !ok {
			return b.Unsupported(by.Node.Location(), "ORDER BY an expression over UNION is",
				"Order by the name or the number of a column of the result.")
		}
		if err := b.SortKey(&o.Sort, by, i); err != nil {
			return err
		}
	}
	return nil
}

// sortOutput interprets a sort key as the position or name of an output column. The boolean result
// is false if it is neither.
func (b *Binder) sortOutput(n ast.Node, outs []scope.Scalar, names []string) (int, bool, error) {
	if b.Options.RowOrder {
		n = scope.StripParens(n)
	}
	if i, ok, err := b.Ordinal(n, len(outs), "ORDER BY"); ok || err != nil {
		return i, ok, err
	}
	if ref, ok := n.(*ast.ColumnRef); ok {
		if parts, star := scope.NameParts(ref.Fields); len(parts) == 1 && !star {
			i, err := b.OutputNamed(outs, names, parts[0], n.Location(), "ORDER BY")
			return i, i >= 0, err
		}
	}
	return -1, false, nil
}

// sortBlock binds a SELECT and its ORDER BY. Sort expressions that are not in the select list are
// appended as extra outputs.
func (b *Binder) sortBlock(q *ast.SelectStmt, o *Ordering, emit bool) error {
	blk, err := b.block(q)
	if err != nil {
		return err
	}
	blk.emit = emit
	o.visible = blk.visible
	for _, n := range scope.Items(q.SortClause) {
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
		if err := b.SortKey(&o.Sort, by, col); err != nil {
			return err
		}
	}
	o.Rows, err = b.finish(blk)
	return err
}

// sortColumn returns the index of the output that a sort key refers to, and adds an output if
// necessary.
func (b *Binder) sortColumn(blk *Block, by *ast.SortBy, visible int) (int, error) {
	i, ok, err := b.sortOutput(by.Node, blk.Outs[:visible], blk.Names[:visible])
	if ok || err != nil {
		return i, err
	}
	e, err := b.Expr(by.Node, blk.ctx("ORDER BY"))
	if err != nil {
		return 0, err
	}
	if e, err = b.DefaultToText(e); err != nil {
		return 0, err
	}
	for i, o := range blk.Outs {
		if b.Equal(o.Expr, e.Expr) {
			return i, nil
		}
	}
	if blk.distinct {
		return 0, b.Errorf(by.Node.Location(), scope.StateBadReference,
			"for SELECT DISTINCT, ORDER BY expressions must appear in select list")
	}
	blk.Outs = append(blk.Outs, e)
	blk.Names = append(blk.Names, fmt.Sprintf("order%d", len(blk.Outs)-visible))
	return len(blk.Outs) - 1, nil
}

// sortRank returns the output to sort by in place of col. For an enum, that is a new output with
// the position of its label.
func (b *Binder) sortRank(blk *Block, col int) (int, error) {
	s := blk.Outs[col]
	if blk.distinct || s.Untyped() || s.Type().EnumNumber() == 0 ||
		b.Options.EnumOrder && expr.Draws(s.Expr) { // left to order.ByRanks
		return col, nil
	}
	b.PayExpr(s.Expr)
	s, err := b.EnumPosition(s)
	if err != nil {
		return 0, err
	}
	blk.Outs, blk.Names = append(blk.Outs, s), append(blk.Names, fmt.Sprintf("rank%d", len(blk.Outs)))
	return len(blk.Outs) - 1, nil
}

// limits binds LIMIT and OFFSET, which must be constants.
func (b *Binder) limits(q *ast.SelectStmt, s *plan.Sort) error {
	if q.LimitOption == ast.LIMIT_OPTION_WITH_TIES {
		if s.Ties = true; len(s.Keys) == 0 {
			return b.Errorf(q.LimitCount.Location(), scope.StateSyntax,
				"WITH TIES cannot be specified without ORDER BY clause")
		}
	}
	limit, ok, err := b.rowCount(q.LimitCount, "LIMIT", scope.StateBadLimit)
	if err != nil {
		return err
	}
	if ok {
		s.Limit = limit
	}
	s.Offset, _, err = b.rowCount(q.LimitOffset, "OFFSET", scope.StateBadOffset)
	return err
}

// rowCount evaluates LIMIT or OFFSET. The boolean result is false if the clause is absent, NULL or
// ALL.
func (b *Binder) rowCount(n ast.Node, clause, state string) (int64, bool, error) {
	if parse.IsNil(n) {
		return 0, false, nil
	}
	at := n.Location()
	e, err := b.Expr(n, &expression.Context{Scope: &scope.Scope{}, Clause: clause})
	if err != nil {
		return 0, false, err
	}
	cast, err := b.CoerceAssign(e, scope.Int8Type)
	if err != nil {
		return 0, false, err
	}
	d, ok := b.ConstantOf(cast)
	if !ok {
		if !expr.IsConst(cast) {
			return 0, false, b.Errorf(at, scope.StateBadReference, "argument of %s must be a constant",
				clause)
		}
		_, fault := expr.EvalRow(cast, nil, b.Env())
		return 0, false, b.At(at, fault)
	}
	if d.Kind == value.Null {
		return 0, false, nil
	}
	if d.I < 0 {
		return 0, false, b.Errorf(at, state, "%s must not be negative", clause)
	}
	return d.I, true, nil
}
