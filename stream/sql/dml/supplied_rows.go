package dml

import (
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// withSubqueries returns a copy of sc that allows subqueries, if the protocol version supports them
// there. It is for expressions over rows of the given width that the statement supplies at run
// time.
func (b *Binder) withSubqueries(sc *scope.Scope, width int) *scope.Scope {
	out := *sc
	if out.Space = nil; b.Options.Programs {
		out.Space = &scope.Space{Width: width}
	}
	return &out
}

// planOverRows plans expressions that contain subqueries as a query over supplied rows of the given
// types.
func (b *Binder) planOverRows(
	types []value.Type, s *scope.Space, es []expr.Expr,
) (*statement.Asked, error) {
	width := len(types)
	fields := make([]plan.Field, width+1)
	for i, t := range types {
		fields[i] = plan.Field{Name: "given", Type: t}
	}
	fields[width] = plan.Field{Name: "place", Type: scope.Int8Type}
	given := b.NewGiven(fields)
	given.Key = []int{width}
	l := b.Linker(given, s, func(e expr.Expr) (expr.Expr, error) { return e, nil })
	p := &plan.Project{}
	for _, e := range es {
		e, err := l.Expr(e)
		if err != nil {
			return nil, err
		}
		p.Exprs, p.Names, p.Hide = append(p.Exprs, e), append(p.Names, "asked"), append(p.Hide, false)
	}
	p.Input = l.Node
	p.Exprs = append(p.Exprs, scope.ColumnAt(width, scope.Int8Type))
	p.Names, p.Hide = append(p.Names, "place"), append(p.Hide, true)
	n, err := b.FinishPlan(&plan.Sort{Input: p, Keys: []plan.SortKey{{Col: len(es)}}, Limit: -1})
	return &statement.Asked{Number: given.Number, Plan: n}, err
}
