package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/plan"
)

// windows adds the Over nodes for the window functions of a block. The expressions that they read
// are the last entries of r.Outs.
func (b *binder) windows(blk *block, r *rows) *rows {
	if len(blk.overs.calls) == 0 {
		return r
	}
	width := len(blk.outs)
	blk.calls.each(func(*expr.Expr) { width++ })
	rest := r.outs[width:]
	blk.overs.each(func(e *expr.Expr) {
		*e, rest = rest[0].expr, rest[1:]
	})
	out := &rows{in: r.in, outs: r.outs[:width], names: r.names}
	out.overNodes(blk.overs.specs, blk.overs.calls)
	return out
}

// overNodes adds one Over node for each window, above a projection of the expressions that the
// windows and outputs read.
func (r *rows) overNodes(specs []windowSpec, calls []windowCall) {
	pre := newPreProject(r.in)
	nodes := make([]*plan.Over, len(specs))
	for i, s := range specs {
		nodes[i] = s.node(pre)
	}
	slot := make([]int, len(calls)) // index of each call within its node
	for i, c := range calls {
		n := nodes[c.spec]
		slot[i] = len(n.Calls)
		n.Calls, n.Names = append(n.Calls, c.toPlan(pre)), append(n.Names, c.name)
	}
	for _, s := range r.outs {
		for _, col := range expr.Columns(s.expr) {
			if col < aggBase {
				pre.column(ColumnAt(col, pre.fields[col].Type), "")
			}
		}
	}
	first := make([]int, len(specs)) // output column of each node's first call
	width := len(pre.node.Exprs)
	var in plan.Node = pre.node
	for i, n := range nodes {
		if n.Input = in; len(n.Calls) == 0 {
			continue // the window is unused
		}
		in, first[i] = n, width
		width += len(n.Calls)
	}
	outs := make([]scalar, len(r.outs))
	for i, s := range r.outs {
		s.expr = expr.Remap(s.expr, func(col int) int {
			if col >= setBase {
				return col
			}
			if col >= overBase {
				return first[calls[col-overBase].spec] + slot[col-overBase]
			}
			return pre.column(ColumnAt(col, pre.fields[col].Type), "")
		})
		outs[i] = s
	}
	r.in, r.outs = in, outs
}

// windowClause binds WINDOW w AS (...), ... Each window may extend an earlier one.
func (b *binder) windowClause(blk *block, list *ast.NodeList) error {
	c := blk.ctx("window definitions")
	c.windows, c.sets, c.inOver = nil, nil, true
	for _, n := range Items(list) {
		d, ok := n.(*ast.WindowDef)
		if !ok {
			continue
		}
		b.PaySearch(len(blk.overs.named))
		if blk.overs.find(d.Name) != nil {
			return b.errorf(d.Location(), stateWindowing, "window %q is already defined", d.Name)
		}
		w, err := b.window(d, &blk.overs, c)
		if err != nil {
			return err
		}
		blk.overs.named = append(blk.overs.named, namedWindow{name: d.Name, boundWindow: *w})
	}
	return nil
}
