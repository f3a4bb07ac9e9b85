package bind

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/times"
	"weir/stream/plan"
	"weir/stream/value"
)

// calendarWindow binds TUMBLE(t, ts, size [, offset] [, zone]) as a projection if its windows are
// months or local days. It returns nil for all others, which use a plan.Window.
func (b *binder) calendarWindow(in plan.Node, col int, args []ast.Node) (plan.Node, error) {
	fields, at := in.Schema(), args[0].Location()
	shape, err := b.tumbleShape(args)
	if err != nil || !b.byCalendar(shape, fields[col].Type.Kind) ||
		shape.size.Micros != 0 && !b.rules.Has(legacy.WindowsIgnoreZone) {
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

// zonedWindow binds the arguments of a window that follow the time column, if the window has months
// or a time zone other than UTC. Otherwise it reports false.
func (b *binder) zonedWindow(w *plan.Window, args []ast.Node, intervals int) (bool, error) {
	step, err := b.constantInterval(args[0], "the size of a window")
	if err != nil {
		return false, err
	}
	shape, err := b.tumbleShape(args[intervals-1:])
	if err != nil {
		return false, err
	}
	kind, at := w.Input.Schema()[w.TimeCol].Type.Kind, args[intervals-1].Location()
	if err := b.checkWindowZone(shape, kind, at); err != nil {
		return false, err
	}
	if !shape.hasOffset {
		shape.offset = b.weekOffset(shape.size)
	}
	windows := times.Windows{
		Step: step, Size: shape.size, Offset: shape.offset, Cumulative: w.Kind == plan.Cumulate,
		Zone: b.windowZone(shape, kind),
	}
	if windows.Zone == "" && step.Months == 0 && shape.size.Months == 0 {
		return false, nil
	}
	if _, err := windows.Grid(); err != nil {
		return false, b.positioned(at, err)
	}
	b.Pay(calendarTicks)
	*w = *w.WithCalendar(windows)
	return true, nil
}

// calendarTicks is the cost of examining all clock changes of a zone.
const calendarTicks = 8 * cost.Unit

// windowZone returns the time zone of windows over a time of the given kind, as in times.Windows.
func (b *binder) windowZone(t tumble, kind value.Kind) string {
	if t.zone != "" || kind != value.TimestampTZ {
		return t.zone
	}
	settings, _ := b.settingsArg(value.ZoneOffset)
	if text, ok := settings.(expr.Const); ok {
		return text.D.S
	}
	return times.SessionZone
}

// utcOffset reports whether a text is an offset from UTC, such as +08:00, and returns the name of
// that zone. AT TIME ZONE has the opposite signs, as in POSIX.
func utcOffset(text string) (zone string, ok bool) {
	sign := strings.IndexByte("+-", text[0])
	if sign < 0 || strings.Count(text, ":") > 1 {
		return "", false
	}
	zone = "-+"[sign:sign+1] + text[1:]
	return zone, times.CheckZone(zone) == nil
}

// tumbleShape binds the size of a window and the arguments that follow it. The last one is a time
// zone if it is a text that is an offset from UTC, or that is not an interval.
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
			if zone, ok := utcOffset(d.S); ok && !b.rules.Has(legacy.UTCOffsetShiftsWindows) {
				t.zone, args = zone, args[:last]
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

// firstCalendarWindow returns the start or end of the first of the windows w that contains the time
// of n, as a function of that time.
func firstCalendarWindow(n *plan.Window, w times.Windows, end bool) expr.Expr {
	t, form := n.Input.Schema()[n.TimeCol].Type, fn.Form{Name: times.FirstWindowStart}
	if end {
		form.Name = times.FirstWindowEnd
	}
	args := []expr.Expr{
		intervalAt(0, w.Step).expr, ColumnAt(0, t), intervalAt(0, w.Size).expr,
		intervalAt(0, w.Offset).expr, boolConst(w.Cumulative),
		expr.Const{D: value.NewText(w.Zone), T: textType},
	}
	for _, e := range args {
		form.Args = append(form.Args, e.Type().Kind)
	}
	return &expr.Call{Fn: form.ID(form.Args), Args: args, T: t}
}
