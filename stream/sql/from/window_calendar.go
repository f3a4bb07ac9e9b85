package from

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/fn/times"
	"weir/stream/plan"
	"weir/stream/sql/call"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// calendarWindow binds TUMBLE(t, ts, size [, offset] [, zone]) as a projection if its windows vary
// in length. It returns nil for windows of a fixed length, which use a plan.Window.
func (b *Binder) calendarWindow(in plan.Node, col int, args []ast.Node) (plan.Node, error) {
	fields, at := in.Schema(), args[0].Location()
	shape, err := b.tumbleShape(args)
	if err != nil || !b.ByCalendar(shape, fields[col].Type.Kind) {
		return nil, err
	}
	ts := scope.ColumnAt(col, fields[col].Type)
	present, err := b.Apply(at, "isfinite", scope.Scalar{Expr: ts}) // also removes NULL
	if err != nil {
		return nil, err
	}
	out := &plan.Project{Input: &plan.Filter{Input: in, Pred: present.Expr}}
	add := func(e expr.Expr, name string, hidden bool) {
		out.Exprs, out.Names = append(out.Exprs, e), append(out.Names, name)
		out.Hide = append(out.Hide, hidden)
	}
	for i, f := range fields {
		add(scope.ColumnAt(i, f.Type), f.Name, f.Hidden)
	}
	for _, name := range []string{times.WindowStart, times.WindowEnd} {
		bound, err := b.CalendarBound(name, shape, ts, at)
		if err != nil {
			return nil, err
		}
		add(bound, name, false)
	}
	return out, nil
}

// tumbleShape binds the arguments of TUMBLE that follow the time column. The last one is a time
// zone if it is a text that is not an interval.
func (b *Binder) tumbleShape(args []ast.Node) (t call.Tumble, err error) {
	if last := len(args) - 1; last > 0 {
		s, err := b.Expr(args[last], &expression.Context{Scope: &scope.Scope{}, Clause: "this place"})
		if err != nil {
			return t, err
		}
		if d, ok := b.ConstantOf(s.Expr); ok && d.Kind == value.Text && d.S != "" {
			if _, fault := scope.ParseDatum(d.S, value.Of(value.Interval)); fault != nil || last > 1 {
				t.Zone, args = d.S, args[:last]
			}
		}
	}
	if len(args) > 2 {
		return t, b.Errorf(args[2].Location(), scope.StateMismatch,
			"the time zone of a window must be a constant text")
	}
	if t.Size, err = b.constantInterval(args[0], "the size of a window"); err != nil {
		return t, err
	}
	if t.HasOffset = len(args) > 1; t.HasOffset {
		t.Offset, err = b.constantInterval(args[1], "the offset of a window")
	}
	return t, err
}
