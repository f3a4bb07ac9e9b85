package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/times"
	"weir/stream/plan"
	"weir/stream/value"
)

// tumbleExpr binds TUMBLE(ts, size) as an expression, which is the older syntax for grouping by
// windows:
//
//	SELECT TUMBLE_START(ts, INTERVAL '1' MINUTE), count(*) FROM s
//	GROUP BY TUMBLE(ts, INTERVAL '1' MINUTE)
//
// A window is identified by its start, which equals window_start of the table function TUMBLE.
func (b *binder) tumbleExpr(
	f *ast.FuncCall, name string, c *exprContext,
) (scalar, error) {
	args, err := b.exprs(f.Args, c)
	if err != nil {
		return scalar{}, err
	}
	at, size, time := f.Location(), args[1], args[0]
	if time, err = b.coerceUntyped(time, value.Of(value.TimestampTZ)); err != nil {
		return scalar{}, err
	}
	origin := value.NewTimestamp(0)
	switch time.typ().Kind {
	case value.Timestamp:
	case value.TimestampTZ:
		origin = value.NewTimestampTZ(0)
	default:
		return scalar{}, b.errorf(at, value.StateUndefined, "function %s(%s, %s) does not exist",
			name, time.typ(), size.typ())
	}
	if b.rules.Supports(feature.CalendarWindows) {
		if size, err = b.coerceUntyped(size, value.Of(value.Interval)); err != nil {
			return scalar{}, err
		}
		d, ok := b.constantOf(size.expr)
		shape := tumble{size: d.V, offset: b.weekOffset(d.V)}
		byCalendar := ok && b.byCalendar(shape, origin.Kind)
		if ok {
			origin.I = int64(shape.offset.Days) * value.MicrosPerDay
		}
		switch {
		case byCalendar || origin.Kind != value.TimestampTZ || !b.mayBeZoned():
		case b.rules.Has(legacy.WindowsIgnoreZone):
		case size.typ().Kind != value.Interval: // date_bin reports it
		case !ok || d.IsNull():
			return scalar{expr: b.tumbleByRow(name, size.expr, time.expr), at: at}, nil
		default:
			b.Pay(calendarTicks)
			w := (&plan.Window{}).WithCalendar(times.Windows{
				Step: d.V, Size: d.V, Offset: shape.offset, Zone: b.windowZone(shape, origin.Kind),
			})
			byCalendar, origin.I = w.Calendar != nil, w.OffsetMicros
		}
		if byCalendar {
			e, err := b.calendarBound(times.WindowStart, shape, time.expr, at)
			if err == nil && name == "tumble_end" { // computed from the start, which is the grouping key
				e, err = b.calendarBound(times.WindowEnd, shape, e, at)
			}
			return scalar{expr: e, at: at}, err
		}
	}
	start, err := b.apply(at, "date_bin", size, time,
		scalar{expr: expr.Const{D: origin, T: value.Of(origin.Kind)}, at: at})
	if err != nil || name != "tumble_end" {
		return start, err
	}
	return b.apply(at, "+", start, size)
}

// tumbleByRow binds tumbleExpr in a time zone for a size that is not a constant.
func (b *binder) tumbleByRow(name string, size, time expr.Expr) expr.Expr {
	bound := func(name string, of expr.Expr) expr.Expr {
		return b.localize(&expr.Call{
			Fn:   fn.Func(name + "(interval,timestamptz,interval)"),
			Args: []expr.Expr{size, of, span(0)}, T: of.Type(),
		})
	}
	start := bound(times.WindowStart, time)
	if name == "tumble_end" {
		return bound(times.WindowEnd, start)
	}
	return start
}
