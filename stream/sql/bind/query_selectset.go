package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/value"
)

// setStar expands (f(x)).* for a set-returning function f. ok is false for other expressions.
func (b *binder) setStar(blk *block, n ast.Node) (ok bool, err error) {
	e, isInd := n.(*ast.A_Indirection)
	if !isInd || len(e.Indirection.Items) != 1 {
		return false, nil
	}
	f := b.setCallIn(e)
	if _, isStar := e.Indirection.Items[0].(*ast.A_Star); !isStar || f == nil {
		return false, nil
	}
	call, err := b.collectSet(f, blk.ctx("SELECT"))
	if err != nil {
		return true, err
	}
	if len(call.columns) == 1 && call.columns[0].Type.Kind == value.Record {
		for i, field := range call.columns[0].Type.RecordFields() {
			blk.outs = append(blk.outs, fieldAt(call.scalar(0, e.Location()), i, e.Location()))
			blk.names = append(blk.names, field.Name)
		}
		return true, nil
	}
	if len(call.columns) == 1 {
		return true, b.errorf(e.Location(), stateWrongObject, "type %s is not composite",
			call.columns[0].Type)
	}
	for i, col := range call.columns {
		blk.outs = append(blk.outs, call.scalar(i, e.Location()))
		blk.names = append(blk.names, col.Name)
	}
	return true, nil
}

// groupSets evaluates the set-returning functions in GROUP BY below the aggregation.
func (b *binder) groupSets(blk *block) error {
	s := &blk.calls
	b.paySets(blk)
	for _, g := range blk.group.list {
		s.use(g)
	}
	if !slices.ContainsFunc(s.calls, func(c setCall) bool { return c.used }) {
		return nil
	}
	below := *s
	below.calls = slices.Clone(s.calls)
	l := b.blockLinker(blk, blk.in, false)
	for i := range below.calls {
		c := &below.calls[i]
		c.args = slices.Clone(c.args)
		for j, e := range c.args {
			if !c.used {
				continue
			}
			var err error
			if c.args[j], err = l.expr(e); err != nil {
				return err
			}
		}
	}
	blk.in, s.below = below.flatten(l.node)
	for i := range s.calls {
		s.calls[i].used = false
	}
	return nil
}

// overGroupSets rewrites the arguments of the remaining set-returning calls to refer to the output
// of the aggregation.
func (b *binder) overGroupSets(blk *block, outs []scalar) error {
	s := &blk.calls
	for i := len(s.calls) - 1; i >= 0; i-- { // nested calls have lower indexes
		c := &s.calls[i]
		reads := func(e expr.Expr) bool { return s.reads(e, i) }
		needed := slices.ContainsFunc(outs, func(o scalar) bool { return reads(o.expr) }) ||
			slices.ContainsFunc(s.calls[i+1:], func(o setCall) bool {
				return slices.ContainsFunc(o.args, reads)
			})
		if !needed {
			c.args = nil
		}
		for j, e := range c.args {
			var err error
			if c.args[j], err = b.overGroups(blk, e); err != nil {
				return err
			}
		}
	}
	return nil
}

// setRows adds the Flatten nodes for the remaining set-returning calls. Their arguments follow the
// block's outputs in r.Outs.
func (b *binder) setRows(blk *block, r *rows) *rows {
	s := &blk.calls
	if len(s.calls) == 0 {
		return r
	}
	width := len(blk.outs)
	rest := r.outs[width:]
	s.each(func(e *expr.Expr) {
		*e, rest = rest[0].expr, rest[1:]
	})
	out := &rows{names: r.names}
	for i := range s.calls {
		s.calls[i].used = false
	}
	for _, o := range r.outs[:width] {
		s.use(o.expr)
	}
	in, positions := s.flatten(r.in)
	out.in = in
	for _, o := range r.outs[:width] {
		o.expr = s.remap(o.expr, positions)
		out.outs = append(out.outs, o)
	}
	return out
}

// readsCall returns the placeholder column of an aggregate or window call in e, if there is one. It
// also searches the arguments of set-returning calls, and subqueries.
func (b *binder) readsCall(blk *block, e expr.Expr) (col int, ok bool) {
	b.PayExpr(e)
	columns := expr.Columns(e)
	for _, id := range expr.Outers(e) {
		if sub := b.outerRefs[id].sub; sub != nil && !b.rules.Has(legacy.GroupsByOuterAggregate) {
			columns = append(columns, b.outerColumns(blk.scope.space, sub.node)...)
		}
	}
	for _, c := range columns {
		switch {
		case c >= setBase:
			for _, a := range blk.calls.calls[blk.calls.columns[c-setBase].call].args {
				if col, ok := b.readsCall(blk, a); ok {
					return col, true
				}
			}
		case c >= aggBase:
			return c, true
		}
	}
	return 0, false
}

// paySets charges for planning the set-returning calls of a block, which is quadratic in their
// number.
func (b *binder) paySets(blk *block) {
	if n := len(blk.calls.calls); n > 0 {
		b.Times(n, func() {
			blk.calls.each(func(e *expr.Expr) { b.PayExpr(*e) })
			for _, o := range blk.outs {
				b.PayExpr(o.expr)
			}
			b.PaySearch(len(blk.scope.cols))
		})
	}
}
