package call

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/fn/times"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// tumbleExpr binds TUMBLE(ts, size) as an expression, which is the older syntax for grouping by
// windows:
//
//	SELECT TUMBLE_START(ts, INTERVAL '1' MINUTE), count(*) FROM s
//	GROUP BY TUMBLE(ts, INTERVAL '1' MINUTE)
//
// A window is identified by its start, which equals window_start of the table function TUMBLE.
func (b *Binder) tumbleExpr(
	f *ast.FuncCall, name string, c *expression.Context,
) (scope.Scalar, error) {
	args, err := b.Exprs(f.Args, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	at, size, time := f.Location(), args[1], args[0]
	if time, err = b.CoerceUntyped(time, value.Of(value.TimestampTZ)); err != nil {
		return scope.Scalar{}, err
	}
	origin := value.NewTimestamp(0)
	switch time.Type().Kind {
	case value.Timestamp:
	case value.TimestampTZ:
		origin = value.NewTimestampTZ(0)
	default:
		return scope.Scalar{}, b.Errorf(at, value.StateUndefined, "function %s(%s, %s) does not exist",
			name, time.Type(), size.Type())
	}
	if b.Options.EventTime {
		if size, err = b.CoerceUntyped(size, value.Of(value.Interval)); err != nil {
			return scope.Scalar{}, err
		}
		d, ok := b.ConstantOf(size.Expr)
		if shape := (Tumble{Size: d.V}); ok && b.ByCalendar(shape, origin.Kind) {
			e, err := b.CalendarBound(times.WindowStart, shape, time.Expr, at)
			if err == nil && name == "tumble_end" { // computed from the start, which is the grouping key
				e, err = b.CalendarBound(times.WindowEnd, shape, e, at)
			}
			return scope.Scalar{Expr: e, At: at}, err
		} else if ok {
			origin.I = int64(b.WeekOffset(d.V).Days) * value.MicrosPerDay
		}
	}
	start, err := b.Apply(at, "date_bin", size, time,
		scope.Scalar{Expr: expr.Const{D: origin, T: value.Of(origin.Kind)}, At: at})
	if err != nil || name != "tumble_end" {
		return start, err
	}
	return b.Apply(at, "+", start, size)
}
