package bind

import (
	"slices"
	"strings"

	"weir/internal/txt"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// unitHours maps each date_trunc unit of a day or longer to a number of hours that, added to the
// start of one unit, always lands within the next, whatever their actual lengths.
var unitHours = map[string]int64{
	"day": 36, "week": 10 * 24, "month": 45 * 24, "quarter": 135 * 24, "year": 548 * 24,
}

// unitMicros maps the shorter units to their lengths.
var unitMicros = map[string]int64{"second": 1e6, "minute": 60e6, "hour": 3600e6}

// namedCall returns e as a call, with its function name. The name is "" if e is not a call.
func namedCall(e expr.Expr) (*expr.Call, string) {
	call, ok := e.(*expr.Call)
	if !ok {
		return nil, ""
	}
	name, _, _ := strings.Cut(string(call.WithoutSettings().Fn), "(")
	return call, name
}

// byCalendar reports whether e, the side of a comparison that contains now(), has an operation that
// requires unwindCalendar.
func byCalendar(e expr.Expr) (found bool) {
	expr.Walk(e, func(e expr.Expr) bool {
		_, name := namedCall(e)
		found = found || name == "date_trunc" || name == "cast" && e.Type().Kind == value.Date
		return !found
	})
	return found
}

// unwindCalendar is like unwindTime: it inverts the outermost operation on the now() side of a
// comparison. It handles date_trunc and casts, and month arithmetic and time zone conversions on a
// truncated time. ok is false for any other operation.
func (b *binder) unwindCalendar(c comparison, at int) (_ comparison, ok bool, err error) {
	call, name := namedCall(c.left)
	switch {
	case name == "date_trunc":
		if c, ok, err = b.unwindTrunc(c, call, at); ok {
			c.left = call.Args[1]
		}
		return c, ok, err
	case name == "timezone" && !ReadsNow(call.Args[0]):
		// Local time goes backwards once a year, but it passes each midnight only once.
		if _, midnight := plan.WholeDays(call.Args[1]); !midnight && !c.midnight {
			return c, false, nil
		}
		if c.right, err = b.castTo(scalar{expr: c.right, at: at}, call.T, true); err != nil {
			return c, false, err
		}
		s, err := b.apply(at, "timezone", scalar{expr: call.Args[0]}, scalar{expr: c.right})
		c.left, c.right = call.Args[1], s.expr
		return c, err == nil, err
	case name == "cast" && call.T.Kind == value.Date:
		return b.unwindDateCast(c, call, at)
	case name == "cast" && call.T.Kind == value.TimestampTZ && c.right.Type() == call.T:
		c.left = call.Args[0]
		c.right, err = b.castLike(call, c.right, value.Timestamp, at)
		return c, err == nil, err
	case name == "add" || name == "sub":
		return b.unwindMonths(c, call, name, at)
	}
	return c, false, nil
}

// castLike converts e between the timestamp types, in the same time zone as cast: the session's or
// UTC.
func (b *binder) castLike(cast *expr.Call, e expr.Expr, to value.Kind, at int) (expr.Expr, error) {
	if cast == cast.WithoutSettings() {
		return b.inUTC(scalar{expr: e, at: at}, to)
	}
	return b.castTo(scalar{expr: e, at: at}, value.Of(to), true)
}

// unwindDateCast inverts a cast to date, which is equivalent to truncating the local time to a day.
func (b *binder) unwindDateCast(c comparison, cast *expr.Call, at int) (comparison, bool, error) {
	day := &expr.Call{
		Fn: "date_trunc(text,timestamp)", T: value.Of(value.Timestamp),
		Args: []expr.Expr{expr.Const{D: value.NewText("day"), T: textType}, nil},
	}
	c, ok, err := b.unwindTrunc(c, day, at)
	if c.left = cast.Args[0]; ok && c.left.Type().Kind == value.TimestampTZ {
		c.right, err = b.castLike(cast, c.right, value.TimestampTZ, at)
	}
	return c, ok && err == nil, err
}

// unwindTrunc inverts date_trunc by rounding the right side to a unit boundary: trunc(t) <= e holds
// as long as t is before the first boundary after e.
func (b *binder) unwindTrunc(c comparison, trunc *expr.Call, at int) (comparison, bool, error) {
	unit, ok := trunc.Args[0].(expr.Const)
	word := strings.TrimSuffix(txt.ToLower(unit.D.S), "s")
	step := max(unitHours[word]*unitMicros["hour"], unitMicros[word])
	if !ok || step == 0 || slices.ContainsFunc(trunc.Args[2:], ReadsNow) {
		return c, false, nil
	}
	truncated := func(e expr.Expr) expr.Expr {
		args := slices.Clone(trunc.Args)
		args[1] = e
		return &expr.Call{Fn: trunc.Fn, Args: args, T: trunc.T}
	}
	e, err := b.castTo(scalar{expr: c.right, at: at}, trunc.T, true)
	if err == nil && (c.op == "lt" || c.op == "ge") {
		e, err = b.shifted(e, "-", value.IntervalValue{Micros: 1}, at)
	}
	if err == nil {
		e, err = b.shifted(truncated(e), "+", value.IntervalValue{Micros: step}, at)
	}
	if err != nil {
		return c, false, err
	}
	c.right, c.op, c.midnight = truncated(e), strict[c.op], unitHours[word] > 0
	return c, true, nil
}

// unwindMonths inverts the addition of months to the start of a month, which preserves order.
func (b *binder) unwindMonths(c comparison, shift *expr.Call, op string, at int) (
	comparison, bool, error,
) {
	span, _ := shift.Args[1].(expr.Const)
	trunc, name := namedCall(shift.Args[0])
	if span.D.Kind != value.Interval || span.D.V.Months == 0 || span.D.V.Days != 0 ||
		span.D.V.Micros != 0 || name != "date_trunc" || len(trunc.WithoutSettings().Args) != 2 {
		return c, false, nil
	}
	unit, _ := trunc.Args[0].(expr.Const)
	if unitHours[strings.TrimSuffix(txt.ToLower(unit.D.S), "s")] < unitHours["month"] {
		return c, false, nil
	}
	months := *trunc
	months.Args = slices.Clone(trunc.Args)
	months.Args[0] = expr.Const{D: value.NewText("month"), T: textType}
	c, ok, err := b.unwindTrunc(c, &months, at)
	if !ok {
		return c, false, err
	}
	c.left = trunc
	c.right, err = b.shifted(c.right, map[string]string{"add": "-", "sub": "+"}[op], span.D.V, at)
	return c, err == nil, err
}
