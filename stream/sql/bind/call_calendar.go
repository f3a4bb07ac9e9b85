package bind

import (
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/times"
	"weir/stream/value"
)

// tumble holds the parameters of a tumbling window.
type tumble struct {
	size      value.IntervalValue
	offset    value.IntervalValue
	hasOffset bool
	zone      string // "" for the session's time zone
}

// mondayDays is the number of days from 1970-01-01, a Thursday, to the following Monday.
const mondayDays = 4

// weekOffset returns the default offset for windows of the given size. Windows of whole weeks begin
// on a Monday, as in date_trunc.
func (b *binder) weekOffset(size value.IntervalValue) value.IntervalValue {
	if !b.rules.Has(legacy.WeeksBeginOnThursday) && size.Months == 0 && size.Micros == 0 &&
		size.Days%7 == 0 {
		return value.IntervalValue{Days: mondayDays}
	}
	return value.IntervalValue{}
}

// byCalendar reports whether the windows t over a time of the given kind vary in length, as months
// and local days do. All other windows have a fixed length and use a faster operator.
func (b *binder) byCalendar(t tumble, kind value.Kind) bool {
	localDays := t.size.Days > 0 && t.size.Micros == 0 && kind == value.TimestampTZ && b.mayBeZoned()
	return b.rules.Supports(feature.CalendarWindows) &&
		(t.size.Months != 0 || t.zone != "" || localDays)
}

// calendarBound returns the start or end of the calendar window that contains the time of. name is
// times.WindowStart or times.WindowEnd.
func (b *binder) calendarBound(name string, t tumble, of expr.Expr, at int) (expr.Expr, error) {
	if !t.hasOffset {
		t.offset = b.weekOffset(t.size)
	}
	fault := times.CheckWindow(t.size, t.offset)
	if t.size.Micros != 0 && !b.rules.Has(legacy.WindowsIgnoreZone) {
		_, fault = times.Windows{Step: t.size, Size: t.size, Offset: t.offset}.Grid()
	}
	if fault != nil {
		return nil, b.positioned(at, fault)
	}
	if err := b.checkWindowZone(t, of.Type().Kind, at); err != nil {
		return nil, err
	}
	interval := func(v value.IntervalValue) expr.Expr {
		return expr.Const{D: value.NewInterval(v), T: value.Of(value.Interval)}
	}
	call := &expr.Call{Args: []expr.Expr{interval(t.size), of, interval(t.offset)}, T: of.Type()}
	switch {
	case of.Type().Kind == value.Timestamp:
		call.Fn = fn.Func(name + "(interval,timestamp,interval)")
	case t.zone == "":
		call.Fn = fn.Func(name + "(interval,timestamptz,interval)")
		return b.localize(call), nil
	default:
		call.Fn = fn.Func(name + "(interval,timestamptz,interval,text)")
		call.Args = append(call.Args, expr.Const{D: value.NewText(t.zone), T: textType})
	}
	return call, nil
}

// checkWindowZone validates the time zone that windows over a time of the given kind name, if any.
func (b *binder) checkWindowZone(t tumble, kind value.Kind, at int) error {
	if t.zone == "" {
		return nil
	}
	if kind == value.Timestamp {
		e := b.errorf(at, stateMismatch, "a window in a time zone needs a timestamptz")
		e.Hint = "A timestamp is a local time already."
		return e
	}
	if err := times.CheckZone(t.zone); err != nil {
		return b.positioned(at, err)
	}
	return nil
}
