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

// Ordering is a bound query with its ORDER BY and LIMIT. The first visible of its outputs are the
// query's; those behind are only ordered by.
type Ordering struct {
	*Rows
	visible int
	Sort    plan.Sort // without an input
}

// Cuts reports whether there is a LIMIT or OFFSET.
func (o *Ordering) Cuts() bool { return o.Sort.Limit >= 0 || o.Sort.Offset > 0 }

// node is the projection of the query; what is only ordered by is hidden.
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

// Top is the rows that LIMIT and OFFSET leave, as a node that can stand anywhere.
func (o *Ordering) Top(n plan.Node) plan.Node {
	t := &plan.TopN{Input: n, Keys: o.Sort.Keys, Limit: o.Sort.Limit, Offset: o.Sort.Offset}
	if o.Sort.Ties {
		t.Kind = plan.Rank
	}
	return t
}

// RootQuery binds a query with its ORDER BY and LIMIT.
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
	if err != nil || len(o.Sort.Keys) == 0 && !o.Cuts() {
		return n, err
	}
	s := o.Sort
	s.Input = n
	return &s, nil
}

// Ordered binds a query with its ORDER BY and LIMIT, for who needs its rows in that order. leave
// forgets its WITH.
func (b *Binder) Ordered(q *ast.SelectStmt) (o *Ordering, leave func(), err error) {
	if leave, err = b.WithClause(q.WithClause); err != nil {
		return nil, nil, err
	}
	if o, err = b.ordered(q, false); err == nil && b.Options.RowOrder && o.volatileKey() {
		_, err = b.keyColumns(o) // the caller uses a key both as a key and as an output
	}
	if err != nil {
		leave()
	}
	return o, leave, err
}

// Shown are the outputs of the query itself.
func (o *Ordering) Shown() []scope.Scalar { return o.Outs[:o.visible] }

// ordered binds a query without its WITH.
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

// sortNames orders VALUES and UNION, whose outputs alone can be named.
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

// sortOutput reads a sort key as the number or name of an output.
func (b *Binder) sortOutput(n ast.Node, outs []scope.Scalar, names []string) (int, bool, error) {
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

// sortBlock orders a SELECT: by its outputs, or by expressions over its input, which become
// outputs behind its own.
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

// sortColumn returns the output that a sort key is; a new one if it has to be.
func (b *Binder) sortColumn(blk *Block, by *ast.SortBy, visible int) (int, error) {
	i, ok, err := b.sortOutput(by.Node, blk.Outs[:visible], blk.Names[:visible])
	if ok || err != nil {
		return i, err
	}
	e, err := b.Expr(by.Node, blk.ctx("ORDER BY"))
	if err != nil {
		return 0, err
	}
	if e, err = b.Settled(e); err != nil {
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

// sortRank returns the output by which values of an output are ordered: those of an enum by the
// places of their labels.
func (b *Binder) sortRank(blk *Block, col int) (int, error) {
	s := blk.Outs[col]
	if blk.distinct || s.Untyped() || s.Type().EnumNumber() == 0 ||
		b.Options.EnumOrder && expr.Draws(s.Expr) { // order.RankEnums ranks the rest
		return col, nil
	}
	b.PayExpr(s.Expr)
	s, err := b.Ranked(s)
	if err != nil {
		return 0, err
	}
	blk.Outs, blk.Names = append(blk.Outs, s), append(blk.Names, fmt.Sprintf("rank%d", len(blk.Outs)))
	return len(blk.Outs) - 1, nil
}

// limits binds LIMIT and OFFSET, which are constants.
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

// rowCount evaluates LIMIT or OFFSET; NULL and ALL mean none.
func (b *Binder) rowCount(n ast.Node, clause, state string) (int64, bool, error) {
	if parse.IsNil(n) {
		return 0, false, nil
	}
	at := n.Location()
	e, err := b.Expr(n, &expression.Place{Scope: &scope.Scope{}, Clause: clause})
	if err != nil {
		return 0, false, err
	}
	cast, err := b.Assign(e, scope.Int8Type)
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
