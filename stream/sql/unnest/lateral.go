package unnest

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/scope"
)

// lateral joins an item that reads columns of the tree: by the same means as a subquery in an
// expression. A function alone is called for each row of the tree. With keep, rows of the tree
// for which the item has none stay; on is over the tree's columns, then the item's.
func (t *joining) lateral(it FromItem, keep bool, on []expr.Expr) (FromItem, error) {
	l := t.linker()
	f, isCall := it.Node.(*plan.Flatten)
	before := plan.Width(l.Node)
	if !isCall {
		it.Node = l.perRow(it.Node)
	}
	width := plan.Width(l.Node)
	if width > before {
		on = slices.Clone(on)
		for i, c := range on {
			on[i] = moveRight(c, before, width)
		}
	}
	out := FromItem{At: it.At, Cols: append([]int(nil), t.item.Cols...)}
	for len(out.Cols) < width {
		out.Cols = append(out.Cols, -1)
	}
	out.Cols = append(out.Cols, it.Cols...)
	if isCall && isOneRow(f.Input) && (!keep || allTrue(on)) {
		node, err := l.call(f, keep)
		if err != nil {
			return out, err
		}
		if out.Node = node; !keep {
			out.Node = scope.Filtered(node, on)
		}
		return out, nil
	}
	sub, err := l.flat(it.Node, false)
	if err != nil {
		return out, t.b.At(it.At, err)
	}
	outs, err := l.join(sub, keep, on)
	if err != nil {
		return out, t.b.At(it.At, err)
	}
	p := scope.ProjectFirst(l.Node, width)
	for i, field := range it.Node.Schema() {
		p.Exprs, p.Names = append(p.Exprs, outs[i]), append(p.Names, field.Name)
		p.Hide = append(p.Hide, field.Hidden)
	}
	out.Node = p
	return out, nil
}

// call calls set-returning functions for each row.
func (l *Linker) call(f *plan.Flatten, keep bool) (plan.Node, error) {
	args := f.Scalars()
	for i, e := range args {
		var err error
		if args[i], err = l.beside(e, 0); err != nil {
			return nil, err
		}
	}
	c := *f
	c.Input, c.Outer = l.Node, keep
	return c.WithScalars(args), nil
}

func allTrue(list []expr.Expr) bool {
	for _, e := range list {
		if !isTrue(e) {
			return false
		}
	}
	return true
}

// isOneRow reports whether a plan is one row of no columns.
func isOneRow(n plan.Node) bool {
	v, ok := n.(*plan.Values)
	return ok && len(v.Rows) == 1 && len(v.Fields) == 0
}
