package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/fn/times"
	"weir/stream/plan"
	"weir/stream/value"
)

// calendarWindow binds TUMBLE(t, ts, size [, offset] [, zone]) as a projection if its windows vary
// in length. It returns nil for windows of a fixed length, which use a plan.Window.
func (b *binder) calendarWindow(in plan.Node, col int, args []ast.Node) (plan.Node, error) {
	fields, at := in.Schema(), args[0].Location()
	shape, err := b.tumbleShape(args)
	if err != nil || !b.byCalendar(shape, fields[col].Type.Kind) {
		return nil, err
	}
	ts := ColumnAt(col, fields[col].Type)
	present, err := b.apply(at, "isfinite", scalar{expr: ts}) // also removes NULL
	if err != nil {
		return nil, err
	}
	out := &plan.Project{Input: &plan.Filter{Input: in, Pred: present.expr}}
	add := func(e expr.Expr, name string, hidden bool) {
		out.Exprs, out.Names = append(out.Exprs, e), append(out.Names, name)
		out.Hide = append(out.Hide, hidden)
	}
	for i, f := range fields {
		add(ColumnAt(i, f.Type), f.Name, f.Hidden)
	}
	for _, name := range []string{times.WindowStart, times.WindowEnd} {
		bound, err := b.calendarBound(name, shape, ts, at)
		if err != nil {
			return nil, err
		}
		add(bound, name, false)
	}
	return out, nil
}

// tumbleShape binds the arguments of TUMBLE that follow the time column. The last one is a time
// zone if it is a text that is not an interval.
func (b *binder) tumbleShape(args []ast.Node) (t tumble, err error) {
	if last := len(args) - 1; last > 0 {
		s, err := b.bindExpr(args[last], &exprContext{scope: &scope{}, clause: "this place"})
		if err != nil {
			return t, err
		}
		if d, ok := b.constantOf(s.expr); ok && d.Kind == value.Text && d.S != "" {
			if _, fault := parseDatum(d.S, value.Of(value.Interval)); fault != nil || last > 1 {
				t.zone, args = d.S, args[:last]
			}
		}
	}
	if len(args) > 2 {
		return t, b.errorf(args[2].Location(), stateMismatch,
			"the time zone of a window must be a constant text")
	}
	if t.size, err = b.constantInterval(args[0], "the size of a window"); err != nil {
		return t, err
	}
	if t.hasOffset = len(args) > 1; t.hasOffset {
		t.offset, err = b.constantInterval(args[1], "the offset of a window")
	}
	return t, err
}
