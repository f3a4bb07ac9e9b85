package unnest

import (
	"fmt"
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// OuterOn computes the subqueries in the condition of an outer join as columns of one of its
// sides, before the join: of the side that they read.
//
//	l LEFT JOIN r ON q(l)     ─> (l with q) LEFT JOIN r ON q
//	l LEFT JOIN r ON q(l, r)  ─> l LEFT JOIN (r JOIN pairs with q ON same r) ON same l AND q
//
// pairs are the distinct values of both sides that q reads, so that each row of r is there once
// for the values of a row of l. A FULL join cannot have its right side multiplied like that.
type outerOn struct {
	b           *Binder
	space       *scope.Space
	kind        plan.JoinKind
	Left, Right FromItem
	Conds       []expr.Expr // over the clause
	at          int
}

// OuterOn computes the subqueries in the conditions of an outer join of two items.
func (b *Binder) OuterOn(
	s *scope.Space, kind plan.JoinKind, l, r FromItem, conds []expr.Expr, at int,
) (*outerOn, error) {
	on := &outerOn{b: b, space: s, kind: kind, Left: l, Right: r, Conds: conds, at: at}
	return on, on.run()
}

// run replaces the subqueries of all conditions.
func (o *outerOn) run() error {
	var plain []expr.Expr
	for _, c := range o.Conds {
		if !o.b.HasSubquery(c) {
			plain = append(plain, c)
		}
	}
	for i, c := range o.Conds {
		if !o.b.HasSubquery(c) {
			continue
		}
		reads := o.reads(c)
		lp, rp := o.Left.Positions(o.space.Width), o.Right.Positions(o.space.Width)
		in := func(pos []int) bool {
			return !slices.ContainsFunc(reads, func(c int) bool { return pos[c] < 0 })
		}
		var err error
		switch {
		case in(lp):
			o.Conds[i], err = o.beside(&o.Left, c)
		case len(o.b.OuterColumns(o.space, o.Right.Node)) > 0 || isCallOf(o.Right.Node):
			return o.refuse("a LATERAL item")
		case in(rp):
			o.Conds[i], err = o.beside(&o.Right, c)
		case o.kind == plan.FullJoin:
			return o.refuse("both sides of a FULL join")
		default:
			o.Conds[i], err = o.pairs(c, reads, plain)
		}
		if err != nil {
			return o.b.At(o.at, err)
		}
	}
	return nil
}

func (o *outerOn) refuse(what string) error {
	return o.b.Unsupported(o.at, "a subquery in ON that reads "+what+" is",
		"Compute it in a subquery in FROM and join that.")
}

// isCallOf reports whether an item is a set-returning function alone.
func isCallOf(n plan.Node) bool {
	f, ok := n.(*plan.Flatten)
	return ok && isOneRow(f.Input)
}

// reads are the columns of the clause that the subqueries of a condition read, each once.
func (o *outerOn) reads(c expr.Expr) []int {
	var out []int
	var within func(e expr.Expr, whole bool)
	value := func(id int) {
		v := o.b.OuterRefs[id]
		if v.Sub == nil && v.Space == o.space {
			within(v.Expr, true)
		}
	}
	within = func(e expr.Expr, whole bool) {
		o.b.PayExpr(e)
		if whole {
			out = append(out, expr.Columns(e)...)
		}
		for _, id := range expr.Outers(e) {
			if value(id); o.b.OuterRefs[id].Sub == nil {
				continue
			}
			if sub := o.b.OuterRefs[id].Sub; sub.Full != nil {
				within(sub.Full, true)
			} else {
				o.b.EachOuter(sub.Node, value)
			}
		}
	}
	within(c, false)
	slices.Sort(out)
	return slices.Compact(out)
}

// beside computes the subqueries of a condition for each row of an item.
func (o *outerOn) beside(it *FromItem, c expr.Expr) (expr.Expr, error) {
	pos := it.Positions(o.space.Width)
	node, answers, err := o.answers(it.Node, pos, c)
	if err != nil {
		return nil, err
	}
	it.Cols = slices.Clone(it.Cols)
	for width := plan.Width(node) - len(answers); len(it.Cols) < width; {
		it.Cols = append(it.Cols, -1)
	}
	it.Node = node
	return o.replaced(it, c, answers), nil
}

// answers joins the subqueries of a condition to a node, whose columns have places pos, and puts
// what they answer behind its columns.
func (o *outerOn) answers(n plan.Node, pos []int, c expr.Expr) (plan.Node, []int, error) {
	l := &Linker{b: o.b, Node: n, space: o.space}
	l.over = func(e expr.Expr) (expr.Expr, error) {
		away := func(i int) bool { return i >= len(pos) || pos[i] < 0 }
		if slices.ContainsFunc(expr.Columns(e), away) {
			return nil, nil
		}
		return expr.Remap(e, func(i int) int { return pos[i] }), nil
	}
	var ids []int
	var extra []expr.Expr
	var names []string
	for _, id := range expr.Outers(c) {
		if o.b.OuterRefs[id].Sub == nil {
			continue
		}
		e, err := l.answer(id)
		if err != nil {
			return nil, nil, err
		}
		ids, extra = append(ids, id), append(extra, e)
		names = append(names, fmt.Sprintf("on%d", len(ids)))
	}
	return Extended(l.Node, extra, names, true), ids, nil
}

// replaced reads what subqueries answer from the last columns of an item.
func (o *outerOn) replaced(it *FromItem, c expr.Expr, ids []int) expr.Expr {
	first := o.space.Width
	for range ids {
		it.Cols = append(it.Cols, o.space.Width)
		o.space.Width++
	}
	return expr.Rewrite(c, func(e expr.Expr) expr.Expr {
		if q, ok := e.(expr.Outer); ok {
			if i := slices.Index(ids, q.ID); i >= 0 {
				return scope.ColumnAt(first+i, q.T)
			}
		}
		return e
	})
}

// pairs computes the subqueries of a condition for all values of both sides that may meet, and
// joins them to the right side.
func (o *outerOn) pairs(c expr.Expr, reads []int, plain []expr.Expr) (expr.Expr, error) {
	for _, side := range []*FromItem{&o.Left, &o.Right} { // both are read twice
		if side.Node = o.b.OnceIfVolatile(side.Node); o.b.Volatile(side.Node) {
			return nil, o.refuse("a correlated subquery with volatile functions")
		}
	}
	met, err := o.b.JoinItems(o.space, plan.InnerJoin, o.Left, o.Right, plain)
	if err != nil {
		return nil, err
	}
	if err := o.b.CountCopy(met.Node); err != nil {
		return nil, err
	}
	at := met.Positions(o.space.Width)
	p := &plan.Project{Input: met.Node}
	pos := make([]int, o.space.Width)
	for i := range pos {
		pos[i] = -1
	}
	fields := met.Node.Schema()
	for i, col := range reads {
		f := fields[at[col]]
		p.Exprs = append(p.Exprs, scope.ColumnAt(at[col], f.Type))
		p.Names = append(p.Names, fmt.Sprintf("pair%d", i+1))
		pos[col] = i
	}
	for _, e := range p.Exprs[:len(reads)] {
		if o.b.Packs(e.Type()) { // the subqueries can tell 1.0 from 1.00
			p.Exprs = append(p.Exprs, o.b.Pack(e))
			p.Names = append(p.Names, fmt.Sprintf("pair%d", len(p.Exprs)))
		}
	}
	node, ids, err := o.answers(o.b.DistinctRows(p), pos, c)
	if err != nil {
		return nil, err
	}
	rp := o.Right.Positions(o.space.Width)
	width := plan.Width(o.Right.Node)
	var same, on []expr.Expr
	cols := make([]int, plan.Width(node)-len(ids))
	for i := range cols {
		if cols[i] = -1; i >= len(reads) {
			continue
		}
		col, t := reads[i], p.Exprs[i].Type()
		if rp[col] >= 0 {
			same = append(same, o.identical(rp[col], width+i, t))
			continue
		}
		cols[i] = o.space.Width
		on = append(on, o.identical(col, cols[i], t))
		o.space.Width++
	}
	found := FromItem{Node: node, Cols: cols}
	c = o.replaced(&found, c, ids)
	o.Right = o.b.beside(o.Right, found, plan.InnerJoin, same)
	return scope.AllOf(append(on, scope.Conjuncts(c)...)), nil
}

// identical returns the condition that two columns have the same value and representation.
func (o *outerOn) identical(x, y int, t value.Type) expr.Expr {
	return scope.Compare("is_not_distinct",
		o.b.Pack(scope.ColumnAt(x, t)), o.b.Pack(scope.ColumnAt(y, t)))
}
