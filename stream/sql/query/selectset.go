package query

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
)

// setStar expands (f(x)).* for a set-returning function f. ok is false for other expressions.
func (b *Binder) setStar(blk *Block, n ast.Node) (ok bool, err error) {
	e, isInd := n.(*ast.A_Indirection)
	if !isInd || len(e.Indirection.Items) != 1 {
		return false, nil
	}
	f := b.SetCallIn(e)
	if _, isStar := e.Indirection.Items[0].(*ast.A_Star); !isStar || f == nil {
		return false, nil
	}
	call, err := b.CollectSet(f, blk.ctx("SELECT"))
	if err != nil {
		return true, err
	}
	if len(call.Columns) == 1 {
		return true, b.Errorf(e.Location(), scope.StateWrongObject, "type %s is not composite",
			call.Columns[0].Type)
	}
	for i, col := range call.Columns {
		blk.Outs = append(blk.Outs, call.Scalar(i, e.Location()))
		blk.Names = append(blk.Names, col.Name)
	}
	return true, nil
}

// groupSets evaluates the set-returning functions in GROUP BY below the aggregation.
func (b *Binder) groupSets(blk *Block) error {
	s := &blk.calls
	b.paySets(blk)
	for _, g := range blk.group.List {
		s.Use(g)
	}
	if !slices.ContainsFunc(s.Calls, func(c expression.SetCall) bool { return c.Used }) {
		return nil
	}
	below := *s
	below.Calls = slices.Clone(s.Calls)
	l := b.blockLinker(blk, blk.in, false)
	for i := range below.Calls {
		c := &below.Calls[i]
		c.Args = slices.Clone(c.Args)
		for j, e := range c.Args {
			if !c.Used {
				continue
			}
			var err error
			if c.Args[j], err = l.Expr(e); err != nil {
				return err
			}
		}
	}
	blk.in, s.Below = below.Flatten(l.Node)
	for i := range s.Calls {
		s.Calls[i].Used = false
	}
	return nil
}

// overGroupSets rewrites the arguments of the remaining set-returning calls to refer to the output
// of the aggregation.
func (b *Binder) overGroupSets(blk *Block, outs []scope.Scalar) error {
	s := &blk.calls
	for i := len(s.Calls) - 1; i >= 0; i-- { // nested calls have lower indexes
		c := &s.Calls[i]
		reads := func(e expr.Expr) bool { return s.Reads(e, i) }
		needed := slices.ContainsFunc(outs, func(o scope.Scalar) bool { return reads(o.Expr) }) ||
			slices.ContainsFunc(s.Calls[i+1:], func(o expression.SetCall) bool {
				return slices.ContainsFunc(o.Args, reads)
			})
		if !needed {
			c.Args = nil
		}
		for j, e := range c.Args {
			var err error
			if c.Args[j], err = b.overGroups(blk, e); err != nil {
				return err
			}
		}
	}
	return nil
}

// setRows adds the Flatten nodes for the remaining set-returning calls. Their arguments follow the
// block's outputs in r.Outs.
func (b *Binder) setRows(blk *Block, r *Rows) *Rows {
	s := &blk.calls
	if len(s.Calls) == 0 {
		return r
	}
	width := len(blk.Outs)
	rest := r.Outs[width:]
	s.Each(func(e *expr.Expr) {
		*e, rest = rest[0].Expr, rest[1:]
	})
	out := &Rows{names: r.names}
	for i := range s.Calls {
		s.Calls[i].Used = false
	}
	for _, o := range r.Outs[:width] {
		s.Use(o.Expr)
	}
	in, positions := s.Flatten(r.In)
	out.In = in
	for _, o := range r.Outs[:width] {
		o.Expr = s.Remap(o.Expr, positions)
		out.Outs = append(out.Outs, o)
	}
	return out
}

// readsCall returns the placeholder column of an aggregate or window call in e, if there is one. It
// also searches the arguments of set-returning calls.
func (b *Binder) readsCall(blk *Block, e expr.Expr) (col int, ok bool) {
	b.PayExpr(e)
	for _, c := range expr.Columns(e) {
		switch {
		case c >= scope.SetBase:
			for _, a := range blk.calls.Calls[blk.calls.Columns[c-scope.SetBase].Call].Args {
				if col, ok := b.readsCall(blk, a); ok {
					return col, true
				}
			}
		case c >= scope.AggBase:
			return c, true
		}
	}
	return 0, false
}

// paySets charges for planning the set-returning calls of a block, which is quadratic in their
// number.
func (b *Binder) paySets(blk *Block) {
	if n := len(blk.calls.Calls); n > 0 {
		b.Times(n, func() {
			blk.calls.Each(func(e *expr.Expr) { b.PayExpr(*e) })
			for _, o := range blk.Outs {
				b.PayExpr(o.Expr)
			}
			b.PaySearch(len(blk.Scope.Cols))
		})
	}
}
