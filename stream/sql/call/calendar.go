package call

import (
	"weir/stream/expr"
	"weir/stream/fn/times"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// Tumble holds the parameters of a tumbling window.
type Tumble struct {
	Size      value.IntervalValue
	Offset    value.IntervalValue
	HasOffset bool
	Zone      string // "" for the session's time zone
}

// mondayDays is the number of days from 1970-01-01, a Thursday, to the following Monday.
const mondayDays = 4

// WeekOffset returns the default offset for windows of the given size. Windows of whole weeks begin
// on a Monday, as in date_trunc.
func (b *Binder) WeekOffset(size value.IntervalValue) value.IntervalValue {
	if b.Options.EventTime && size.Months == 0 && size.Micros == 0 && size.Days%7 == 0 {
		return value.IntervalValue{Days: mondayDays}
	}
	return value.IntervalValue{}
}

// ByCalendar reports whether the windows t over a time of the given kind vary in length, as months
// and local days do. All other windows have a fixed length and use a faster operator.
func (b *Binder) ByCalendar(t Tumble, kind value.Kind) bool {
	localDays := t.Size.Days > 0 && t.Size.Micros == 0 && kind == value.TimestampTZ && b.MayBeZoned()
	return b.Options.EventTime && (t.Size.Months != 0 || t.Zone != "" || localDays)
}

// CalendarBound returns the start or end of the calendar window that contains the time of. name is
// times.WindowStart or times.WindowEnd.
func (b *Binder) CalendarBound(name string, t Tumble, of expr.Expr, at int) (expr.Expr, error) {
	if !t.HasOffset {
		t.Offset = b.WeekOffset(t.Size)
	}
	if err := times.CheckWindow(t.Size, t.Offset); err != nil {
		return nil, b.At(at, err)
	}
	interval := func(v value.IntervalValue) expr.Expr {
		return expr.Const{D: value.NewInterval(v), T: value.Of(value.Interval)}
	}
	call := &expr.Call{Args: []expr.Expr{interval(t.Size), of, interval(t.Offset)}, T: of.Type()}
	switch {
	case of.Type().Kind == value.Timestamp && t.Zone != "":
		e := b.Errorf(at, scope.StateMismatch, "a window in a time zone needs a timestamptz")
		e.Hint = "A timestamp is a local time already."
		return nil, e
	case of.Type().Kind == value.Timestamp:
		call.Fn = expr.Func(name + "(interval,timestamp,interval)")
	case t.Zone == "":
		call.Fn = expr.Func(name + "(interval,timestamptz,interval)")
		return b.Localize(call), nil
	default:
		call.Fn = expr.Func(name + "(interval,timestamptz,interval,text)")
		call.Args = append(call.Args, expr.Const{D: value.NewText(t.Zone), T: scope.TextType})
		if err := times.CheckZone(t.Zone); err != nil {
			return nil, b.At(at, err)
		}
	}
	return call, nil
}
