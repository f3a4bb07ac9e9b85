package times

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// Names of the functions that TUMBLE uses for calendar windows of days or months. Both take the
// size, the time and the offset, and for a timestamptz optionally a time zone.
const (
	WindowStart = "window_start"
	WindowEnd   = "window_end"
)

func windowFunctions() (out []*fn.Form) {
	for next, name := range []string{WindowStart, WindowEnd} {
		bound := func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			var z timeZone
			if len(a) > 3 {
				var err *value.Error
				if z, err = timeZoneOf(a[3].S); err != nil {
					return value.NullDatum, err
				}
			}
			return z.window(a, int64(next))
		}
		iv, ts, tz := value.Interval, value.Timestamp, value.TimestampTZ
		out = append(out, fn.Define(name, ts, bound, iv, ts, iv), fn.Define(name, tz, bound, iv, tz, iv),
			fn.Define(name, tz, bound, iv, tz, iv, value.Text))
	}
	for _, k := range []value.Kind{value.Date, value.Timestamp, value.TimestampTZ} {
		out = append(out, fn.Define(InOrder, k,
			func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) { return a[0], nil }, k).Safe())
	}
	for _, f := range out {
		f.Hidden = true
	}
	return out
}

// windowLocal returns the local form of WindowStart (next = 0) or WindowEnd (next = 1), which uses
// the session's time zone.
func windowLocal(next int64) Local {
	return func(s value.Settings, _ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		return timeZone{zone: s.Zone()}.window(a, next)
	}
}

// InOrder is the name of an identity function that marks an expression over local days as
// propagating watermarks (see plan.Carries).
const InOrder = "in_order"

// maxWindowDays limits the size and the offset of a calendar window, to prevent overflow.
const maxWindowDays = 1_000_000

// calendar numbers the windows of whole days or months consecutively from 1970-01-01 plus an
// offset.
type calendar struct {
	timeZone
	days, months int64 // the window size; one of the two is 0
	offset       value.IntervalValue
}

// window returns the start of the window that contains a time if next is 0, or of the following
// window if next is 1. a holds the arguments of WindowStart.
func (z timeZone) window(a []value.Datum, next int64) (value.Datum, *value.Error) {
	size, t := a[0].V, a[1].I
	c := calendar{z, int64(size.Days), int64(size.Months), a[2].V}
	if err := CheckWindow(size, c.offset); err != nil {
		return value.NullDatum, err
	}
	if t < value.MinTimestamp || t > value.MaxTimestamp {
		return a[1], nil // infinity
	}
	days, _ := value.SplitTimestamp(t + z.at(t) - c.offset.Micros%value.MicrosPerDay)
	days -= int64(c.offset.Days) + c.offset.Micros/value.MicrosPerDay
	k := days / max(c.days, 1)
	if c.months > 0 {
		year, month, _ := value.CivilFromDays(days)
		k = ((year-1970)*12 + int64(month-1) - int64(c.offset.Months)) / c.months
	}
	// The estimate k is off by at most one window. Correct it by comparing instants rather than local
	// times, which can go backwards.
	for k++; ; k-- {
		start, err := c.start(k)
		switch {
		case err != nil && k < 0:
			return value.NullDatum, err
		case err != nil || start > t:
			continue
		case next > 0:
			start, err = c.start(k + next)
		}
		return value.NewInt(a[1].Kind, start), err
	}
}

// start returns the first instant of window k.
func (c calendar) start(k int64) (int64, *value.Error) {
	days := k * c.days
	if c.months > 0 {
		months := k*c.months + int64(c.offset.Months)
		month := (months%12 + 12) % 12
		days = value.DaysFromCivil(1970+(months-month)/12, int(month)+1, 1)
	}
	local, err := value.TimestampFromParts(days+int64(c.offset.Days), 0)
	if err == nil {
		local, err = moved(local, c.offset.Micros)
	}
	if err != nil {
		return 0, err
	}
	// An ambiguous local time resolves to its first occurrence. A skipped one resolves as in AT TIME
	// ZONE.
	if before := c.at(local - value.MicrosPerDay); c.at(local-before) == before {
		return moved(local, -before)
	}
	return moved(local, -c.local(local))
}

// CheckZone validates the time zone of a calendar window.
func CheckZone(name string) *value.Error {
	_, err := timeZoneOf(name)
	return err
}

// CheckWindow validates the size and the offset of a calendar window.
func CheckWindow(size, offset value.IntervalValue) *value.Error {
	long := func(v value.IntervalValue) bool {
		days := max(int64(v.Days), -int64(v.Days)) + 31*max(int64(v.Months), -int64(v.Months))
		return days+max(v.Micros/value.MicrosPerDay, -(v.Micros/value.MicrosPerDay)) > maxWindowDays
	}
	switch {
	case size.Micros != 0 || size.Days != 0 && size.Months != 0:
		return value.Errorf(value.StateBadParameter,
			"the size of a calendar window must be whole days or whole months")
	case size.Days < 0 || size.Months < 0 || size.Days == 0 && size.Months == 0:
		return value.Errorf(value.StateBadParameter, "the size of a window must be positive")
	case size.Months == 0 && offset.Months != 0:
		return value.Errorf(value.StateBadParameter, "only a window of months has an offset of months")
	case long(size) || long(offset):
		return value.Errorf(value.StateBadParameter,
			"the size and the offset of a calendar window can be at most %d days", maxWindowDays)
	}
	return nil
}
