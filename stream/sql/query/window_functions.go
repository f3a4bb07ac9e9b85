package query

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
)

// windows adds the Over nodes for the window functions of a block. The expressions that they read
// are the last entries of r.Outs.
func (b *Binder) windows(blk *Block, r *Rows) *Rows {
	if len(blk.overs.Calls) == 0 {
		return r
	}
	width := len(blk.Outs)
	blk.calls.Each(func(*expr.Expr) { width++ })
	rest := r.Outs[width:]
	blk.overs.Each(func(e *expr.Expr) {
		*e, rest = rest[0].Expr, rest[1:]
	})
	out := &Rows{In: r.In, Outs: r.Outs[:width], names: r.names}
	out.overNodes(blk.overs.Specs, blk.overs.Calls)
	return out
}

// overNodes adds one Over node for each window, above a projection of the expressions that the
// windows and outputs read.
func (r *Rows) overNodes(specs []expression.WindowSpec, calls []expression.WindowCall) {
	pre := scope.NewPreProject(r.In)
	nodes := make([]*plan.Over, len(specs))
	for i, s := range specs {
		nodes[i] = s.Node(pre)
	}
	slot := make([]int, len(calls)) // index of each call within its node
	for i, c := range calls {
		n := nodes[c.Spec]
		slot[i] = len(n.Calls)
		n.Calls, n.Names = append(n.Calls, c.ToPlan(pre)), append(n.Names, c.Name)
	}
	for _, s := range r.Outs {
		for _, col := range expr.Columns(s.Expr) {
			if col < scope.AggBase {
				pre.Column(scope.ColumnAt(col, pre.Fields[col].Type), "")
			}
		}
	}
	first := make([]int, len(specs)) // output column of each node's first call
	width := len(pre.Node.Exprs)
	var in plan.Node = pre.Node
	for i, n := range nodes {
		if n.Input = in; len(n.Calls) == 0 {
			continue // the window is unused
		}
		in, first[i] = n, width
		width += len(n.Calls)
	}
	outs := make([]scope.Scalar, len(r.Outs))
	for i, s := range r.Outs {
		s.Expr = expr.Remap(s.Expr, func(col int) int {
			if col >= scope.SetBase {
				return col
			}
			if col >= scope.OverBase {
				return first[calls[col-scope.OverBase].Spec] + slot[col-scope.OverBase]
			}
			return pre.Column(scope.ColumnAt(col, pre.Fields[col].Type), "")
		})
		outs[i] = s
	}
	r.In, r.Outs = in, outs
}

// windowClause binds WINDOW w AS (...), ... Each window may extend an earlier one.
func (b *Binder) windowClause(blk *Block, list *ast.NodeList) error {
	c := blk.ctx("window definitions")
	c.Windows, c.Sets, c.InOver = nil, nil, true
	for _, n := range scope.Items(list) {
		d, ok := n.(*ast.WindowDef)
		if !ok {
			continue
		}
		b.PaySearch(len(blk.overs.Named))
		if blk.overs.Find(d.Name) != nil {
			return b.Errorf(d.Location(), scope.StateWindowing, "window %q is already defined", d.Name)
		}
		w, err := b.Window(d, &blk.overs, c)
		if err != nil {
			return err
		}
		blk.overs.Named = append(blk.overs.Named, expression.NamedWindow{Name: d.Name, BoundWindow: *w})
	}
	return nil
}
