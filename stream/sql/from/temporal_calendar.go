package from

import (
	"slices"
	"strings"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// unitHours is, for each unit of date_trunc from a day on, a span that leads from the start of one
// into the next, however long the unit is there.
var unitHours = map[string]int64{
	"day": 36, "week": 10 * 24, "month": 45 * 24, "quarter": 135 * 24, "year": 548 * 24,
}

// unitMicros are the shorter units.
var unitMicros = map[string]int64{"second": 1e6, "minute": 60e6, "hour": 3600e6}

// namedCall returns a call with the name of its function; "" for any other expression.
func namedCall(e expr.Expr) (*expr.Call, string) {
	call, ok := e.(*expr.Call)
	if !ok {
		return nil, ""
	}
	name, _, _ := strings.Cut(string(call.WithoutSettings().Fn), "(")
	return call, name
}

// byCalendar reports whether the side of now() takes a step that unwindCalendar undoes.
func byCalendar(e expr.Expr) (found bool) {
	expr.Walk(e, func(e expr.Expr) bool {
		_, name := namedCall(e)
		found = found || name == "date_trunc" || name == "cast" && e.Type().Kind == value.Date
		return !found
	})
	return found
}

// unwindCalendar is unwindTime for date_trunc and casts, and for months and zones around a
// truncated time. ok is false for any other step.
func (b *Binder) unwindCalendar(c comparison, at int) (_ comparison, ok bool, err error) {
	call, name := namedCall(c.left)
	switch {
	case name == "date_trunc":
		if c, ok, err = b.wholeUnits(c, call, at); ok {
			c.left = call.Args[1]
		}
		return c, ok, err
	case name == "timezone" && !scope.ReadsNow(call.Args[0]):
		// Local time goes backwards once a year, but it passes each midnight once.
		if _, midnight := plan.WholeDays(call.Args[1]); !midnight && !c.midnight {
			return c, false, nil
		}
		if c.right, err = b.CastTo(scope.Scalar{Expr: c.right, At: at}, call.T, true); err != nil {
			return c, false, err
		}
		s, err := b.Apply(at, "timezone", scope.Scalar{Expr: call.Args[0]}, scope.Scalar{Expr: c.right})
		c.left, c.right = call.Args[1], s.Expr
		return c, err == nil, err
	case name == "cast" && call.T.Kind == value.Date:
		return b.dayOf(c, call, at)
	case name == "cast" && call.T.Kind == value.TimestampTZ && c.right.Type() == call.T:
		c.left = call.Args[0]
		c.right, err = b.castLike(call, c.right, value.Timestamp, at)
		return c, err == nil, err
	case name == "add" || name == "sub":
		return b.wholeMonths(c, call, name, at)
	}
	return c, false, nil
}

// castLike converts between the timestamp types in the zone of another cast: the session's, or UTC.
func (b *Binder) castLike(cast *expr.Call, e expr.Expr, to value.Kind, at int) (expr.Expr, error) {
	if cast == cast.WithoutSettings() {
		return b.InUTC(scope.Scalar{Expr: e, At: at}, to)
	}
	return b.CastTo(scope.Scalar{Expr: e, At: at}, value.Of(to), true)
}

// dayOf undoes a cast to date, which is date_trunc of the local time.
func (b *Binder) dayOf(c comparison, cast *expr.Call, at int) (comparison, bool, error) {
	day := &expr.Call{
		Fn: "date_trunc(text,timestamp)", T: value.Of(value.Timestamp),
		Args: []expr.Expr{expr.Const{D: value.NewText("day"), T: scope.TextType}, nil},
	}
	c, ok, err := b.wholeUnits(c, day, at)
	if c.left = cast.Args[0]; ok && c.left.Type().Kind == value.TimestampTZ {
		c.right, err = b.castLike(cast, c.right, value.TimestampTZ, at)
	}
	return c, ok && err == nil, err
}

// wholeUnits moves the right side to the grid of a date_trunc: a truncated time is at most e as
// long as it is before the first start of a unit after e.
func (b *Binder) wholeUnits(c comparison, trunc *expr.Call, at int) (comparison, bool, error) {
	unit, ok := trunc.Args[0].(expr.Const)
	word := strings.TrimSuffix(strings.ToLower(unit.D.S), "s")
	step := max(unitHours[word]*unitMicros["hour"], unitMicros[word])
	if !ok || step == 0 || slices.ContainsFunc(trunc.Args[2:], scope.ReadsNow) {
		return c, false, nil
	}
	truncated := func(e expr.Expr) expr.Expr {
		args := slices.Clone(trunc.Args)
		args[1] = e
		return &expr.Call{Fn: trunc.Fn, Args: args, T: trunc.T}
	}
	e, err := b.CastTo(scope.Scalar{Expr: c.right, At: at}, trunc.T, true)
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

// wholeMonths undoes the addition of months to the start of a month, which keeps the order.
func (b *Binder) wholeMonths(c comparison, shift *expr.Call, op string, at int) (
	comparison, bool, error,
) {
	span, _ := shift.Args[1].(expr.Const)
	trunc, name := namedCall(shift.Args[0])
	if span.D.Kind != value.Interval || span.D.V.Months == 0 || span.D.V.Days != 0 ||
		span.D.V.Micros != 0 || name != "date_trunc" || len(trunc.WithoutSettings().Args) != 2 {
		return c, false, nil
	}
	unit, _ := trunc.Args[0].(expr.Const)
	if unitHours[strings.TrimSuffix(strings.ToLower(unit.D.S), "s")] < unitHours["month"] {
		return c, false, nil
	}
	months := *trunc
	months.Args = slices.Clone(trunc.Args)
	months.Args[0] = expr.Const{D: value.NewText("month"), T: scope.TextType}
	c, ok, err := b.wholeUnits(c, &months, at)
	if !ok {
		return c, false, err
	}
	c.left = trunc
	c.right, err = b.shifted(c.right, map[string]string{"add": "-", "sub": "+"}[op], span.D.V, at)
	return c, err == nil, err
}
