package times

import (
	"math"
	"slices"

	"weir/stream/fn"
	"weir/stream/value"
)

// Names of the functions that TUMBLE uses for windows that follow a calendar. Both take the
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
	out = append(out, firstWindowFunctions()...)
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

// calendar numbers tumbling windows consecutively from 1970-01-01 plus an offset, in local time.
type calendar struct {
	timeZone
	days, months, micros int64               // the window size; two of the three are 0
	offset               value.IntervalValue // with a size in micros, only Micros, below that size
}

// calendar validates the size and the offset of tumbling windows, and returns them in the zone.
func (z timeZone) calendar(size, offset value.IntervalValue) (calendar, *value.Error) {
	c := calendar{timeZone: z, days: int64(size.Days), months: int64(size.Months), offset: offset}
	if size.Micros == 0 || size.Months != 0 {
		return c, CheckWindow(size, offset)
	}
	micros, fits := size.Span().Int64()
	if c.days = 0; !fits {
		micros = math.MaxInt64
	}
	if micros > 0 {
		c.days = min((micros-1)/value.MicrosPerDay, maxWindowDays) + 1
	}
	err := CheckWindow(value.IntervalValue{Days: int32(c.days)}, offset)
	if err == nil && (c.days == 1 || micros%value.MicrosPerDay != 0) {
		shift, _ := offset.Span().Int64()
		c.days, c.micros, c.offset = 0, micros, value.IntervalValue{Micros: floorMod(shift, micros)}
	}
	return c, err
}

// window returns the start of the window that contains a time if next is 0, or of the following
// window if next is 1. a holds the arguments of WindowStart.
func (z timeZone) window(a []value.Datum, next int64) (value.Datum, *value.Error) {
	c, err := z.calendar(a[0].V, a[2].V)
	if err != nil {
		return value.NullDatum, err
	}
	if t := a[1].I; t < value.MinTimestamp || t > value.MaxTimestamp {
		return a[1], nil // infinity
	}
	k, start, err := c.find(a[1].I)
	if err != nil {
		return value.NullDatum, err
	}
	if next > 0 {
		start, err = c.start(k + next)
	}
	return value.NewInt(a[1].Kind, start), err
}

// find returns the number and the start of the window that contains a finite time.
func (c calendar) find(t int64) (_, start int64, err *value.Error) {
	// The estimate is off by at most one window. Correct it by comparing instants rather than local
	// times, which can go backwards.
	for k, failed := c.estimate(t)+1, 0; ; k-- {
		if start, err = c.start(k); err == nil && start <= t {
			return k, start, nil
		}
		if err == nil {
			continue
		}
		// In the last local hours, any number of short windows are out of range.
		if failed++; k < 0 || c.micros > 0 && failed > 2 {
			return k, 0, err
		}
	}
}

func (c calendar) estimate(t int64) int64 {
	if c.micros > 0 {
		return t/c.micros + (t%c.micros+c.reduced(t)-c.offset.Micros)/c.micros
	}
	days, _ := value.SplitTimestamp(t + c.at(t) - c.offset.Micros%value.MicrosPerDay)
	days -= int64(c.offset.Days) + c.offset.Micros/value.MicrosPerDay
	if c.months > 0 {
		year, month, _ := value.CivilFromDays(days)
		return ((year-1970)*12 + int64(month-1) - int64(c.offset.Months)) / c.months
	}
	return days / c.days
}

// start returns the first instant of window k.
func (c calendar) start(k int64) (int64, *value.Error) {
	if c.micros > 0 {
		return c.startOfHours(k)
	}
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

// startOfHours is start for a size in micros.
func (c calendar) startOfHours(k int64) (int64, *value.Error) {
	if k > value.MaxTimestamp/c.micros || k < value.MinTimestamp/c.micros-1 {
		return 0, value.ErrTimestampRange
	}
	local, err := moved(k*c.micros, c.offset.Micros)
	if err != nil {
		return 0, err
	}
	// As for days, an ambiguous time is its first occurrence, and a skipped one has the old offset.
	east := c.reduced(local - c.winter() - min(c.micros/2, value.MicrosPerDay))
	if after := c.reduced(local - east); after != east && c.reduced(local-after) == after {
		east = after
	}
	return moved(local, -east)
}

// reduced returns the zone's offset at a time, plus the multiple of the size that brings it closest
// to the offset of winter. That aligns windows alike, but makes every clock change smaller than a
// window. So their starts strictly increase, and an hour that repeats has its quarters twice.
func (c calendar) reduced(t int64) int64 {
	winter := c.winter()
	change := floorMod(c.at(max(t, c.since()))-winter, c.micros)
	if change > c.micros/2 {
		change -= c.micros
	}
	return winter + change
}

// since returns the time before which clock changes are ignored. Windows shorter than a day ignore
// those before 1970, such as the end of local mean time, so that most of them have a fixed length.
func (c calendar) since() int64 {
	if c.length() < value.MicrosPerDay {
		return 0
	}
	return math.MinInt64
}

// length returns the size in microseconds, or 0 if it has months.
func (c calendar) length() int64 { return c.micros + c.days*value.MicrosPerDay }

// fixed reports whether all windows have the same length.
func (c calendar) fixed() bool {
	if c.months > 0 || c.zone == nil {
		return c.months == 0
	}
	return !slices.ContainsFunc(c.zone.OffsetsSince(floorSeconds(c.since())), func(east int32) bool {
		change := int64(east)*value.MicrosPerSecond - c.winter()
		return change != 0 && (c.micros == 0 || change%c.micros != 0)
	})
}

// winter returns the microseconds that the zone is east of UTC in future winters.
func (z timeZone) winter() int64 {
	if z.zone == nil {
		return z.offset
	}
	return int64(z.zone.Winter()) * value.MicrosPerSecond
}

func floorMod(a, b int64) int64 { return (a%b + b) % b }

// CheckZone validates the time zone of a calendar window.
func CheckZone(name string) *value.Error {
	_, err := timeZoneOf(name)
	return err
}

// CheckWindow validates the size and the offset of a window of whole days or months.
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
