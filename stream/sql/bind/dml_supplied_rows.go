package bind

import (
	"weir/protocol/feature"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// withSubqueries returns a copy of sc that allows subqueries, if the protocol version supports them
// there. It is for expressions over rows of the given width that the statement supplies at run
// time.
func (b *binder) withSubqueries(sc *scope, width int) *scope {
	out := *sc
	if out.space = nil; b.rules.Supports(feature.ReturningSubqueries) {
		out.space = &space{width: width}
	}
	return &out
}

// planOverRows plans expressions that contain subqueries as a query over supplied rows of the given
// types.
func (b *binder) planOverRows(
	types []value.Type, s *space, es []expr.Expr,
) (*statement.Asked, error) {
	width := len(types)
	fields := make([]plan.Field, width+1)
	for i, t := range types {
		fields[i] = plan.Field{Name: "given", Type: t}
	}
	fields[width] = plan.Field{Name: "place", Type: Int8Type}
	given := b.newGiven(fields)
	given.Key = []int{width}
	l := b.linker(given, s, func(e expr.Expr) (expr.Expr, error) { return e, nil })
	p := &plan.Project{}
	for _, e := range es {
		e, err := l.expr(e)
		if err != nil {
			return nil, err
		}
		p.Exprs, p.Names, p.Hide = append(p.Exprs, e), append(p.Names, "asked"), append(p.Hide, false)
	}
	p.Input = l.node
	p.Exprs = append(p.Exprs, ColumnAt(width, Int8Type))
	p.Names, p.Hide = append(p.Names, "place"), append(p.Hide, true)
	n, err := b.finishPlan(&plan.Sort{Input: p, Keys: []plan.SortKey{{Col: len(es)}}, Limit: -1})
	return &statement.Asked{Number: given.Number, Plan: n}, err
}
