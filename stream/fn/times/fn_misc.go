package times

import (
	"math"

	"weir/stream/fn"
	"weir/stream/fn/numbers"
	"weir/stream/value"
)

// miscFunctions returns the remaining time functions that take no format string.
func miscFunctions() []*fn.Form {
	iv := value.Interval
	fs := []*fn.Form{
		fn.Define("justify_interval", iv,
			func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				v, err := a[0].V.JustifyInterval()
				return value.NewInterval(v), err
			}, iv).
			Describe(
				"Adjusts an interval like `justify_hours` and `justify_days`, so that all fields have the "+
					"same "+
					"sign.",
				"justify_interval(interval '1 mon -1 hour')", "29 days 23:00:00"),
	}
	for _, k := range []fn.Shape{value.Date, value.Timestamp, value.TimestampTZ, iv} {
		fs = append(fs, fn.Define("isfinite", value.Bool,
			func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				return value.NewBool(a[0].Infinite() == 0), nil
			}, k).Safe().
			Describe("Tests whether a date, timestamp or interval is finite. Intervals always are.",
				"isfinite(date '2001-02-16')", "t"))
	}
	for _, k := range []fn.Shape{value.Timestamp, value.TimestampTZ} {
		fs = append(fs,
			fn.Define("age", iv, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				return value.NewInterval(value.Age(a[0].I, a[1].I)), nil
			}, k, k).Safe().
				Describe("Subtracts two timestamps, returning an interval in years, months and days.",
					"age(timestamp '2024-04-10', timestamp '1997-06-13')", "26 years 9 mons 27 days"))
	}
	fs = append(fs, makeIntervals()...)
	i4, f8 := value.Int4, value.Float8
	fs = append(fs,
		fn.Define("make_timestamptz", value.TimestampTZ, makeTimestampTZ, i4, i4, i4, i4, i4, f8).
			Describe("Creates a timestamptz from year, month, day, hour, minute and seconds, in the given "+
				"time zone or by default that of the session.",
				"make_timestamptz(2013, 7, 15, 8, 15, 23.5)", "2013-07-15 08:15:23.5+00"),
		fn.Define("make_timestamptz", value.TimestampTZ, makeTimestampTZ, i4, i4, i4, i4, i4, f8,
			value.Text).Added(2).
			Example("make_timestamptz(2013, 7, 15, 8, 15, 23.5, 'Europe/Berlin')",
				"2013-07-15 06:15:23.5+00"))
	return append(append(fs, zoneFunctions(timeZoneOf)...), overlapsFunctions()...)
}

func makeTimestampTZ(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	day, err := value.MakeDate(a[0].I, a[1].I, a[2].I)
	if err != nil {
		return value.NullDatum, err
	}
	inDay, err := value.MakeTime(a[3].I, a[4].I, a[5].F)
	if err != nil {
		return value.NullDatum, err
	}
	v, err := value.TimestampFromParts(day, inDay)
	if err != nil || len(a) < 7 {
		return value.NewTimestampTZ(v), err
	}
	z, err := timeZoneOf(a[6].S)
	if err != nil {
		return value.NullDatum, err
	}
	if name := a[6].S; name[0] == '+' || name[0] == '-' {
		// numeric offsets follow ISO 8601 here: positive is east
		z.offset = -z.offset
	}
	v, err = moved(v, -z.local(v))
	return value.NewTimestampTZ(v), err
}

// makeIntervals returns the overloads of make_interval(years, months, weeks, days, hours, mins,
// secs), in which trailing arguments may be omitted.
func makeIntervals() []*fn.Form {
	i4 := value.Int4
	args := []fn.Shape{i4, i4, i4, i4, i4, i4, value.Float8}
	var fs []*fn.Form
	for n := range len(args) + 1 {
		fs = append(fs, fn.Define("make_interval", value.Interval, makeInterval, args[:n]...).
			Describe("Creates an interval from years, months, weeks, days, hours, minutes and seconds.",
				"make_interval(days => 10)", "10 days").
			Example("make_interval(0, 1, 0, 10)", "1 mon 10 days"))
	}
	return fs
}

func makeInterval(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	var p [6]int64
	secs := 0.0
	for i, d := range a {
		if i == 6 {
			secs = d.F
		} else {
			p[i] = d.I
		}
	}
	us := math.RoundToEven(float64(secs * 1e6))
	if !(math.Abs(us) < 1<<63) {
		return value.NullDatum, value.ErrIntervalRange
	}
	months, ok1 := fn.Int32Of(p[0]*12 + p[1])
	days, ok2 := fn.Int32Of(p[2]*7 + p[3])
	clock := p[4]*value.MicrosPerHour + p[5]*value.MicrosPerMinute // cannot overflow
	micros, ok3 := numbers.AddInt(clock, int64(us))
	if !ok1 || !ok2 || !ok3 {
		return value.NullDatum, value.ErrIntervalRange
	}
	return value.NewInterval(value.IntervalValue{Months: months, Days: days, Micros: micros}), nil
}

// overlapsFunctions returns the overloads of (start, end) OVERLAPS (start, end), in which an end
// may be given as an interval.
func overlapsFunctions() []*fn.Form {
	var fs []*fn.Form
	for _, k := range []fn.Shape{value.Timestamp, value.TimestampTZ, value.Time} {
		for _, args := range [][]fn.Shape{
			{k, k, k, k},
			{k, value.Interval, k, value.Interval},
			{k, k, k, value.Interval},
			{k, value.Interval, k, k},
		} {
			fs = append(fs, fn.Define("overlaps", value.Bool, overlapsScalar, args...).Callable().
				Describe(
					"Tests whether two periods overlap. Each is specified by its endpoints, or by its "+
						"start and length.",
					"(date '2001-02-16', date '2001-12-21') OVERLAPS (date '2001-10-30', date '2002-10-30')",
					"t"))
		}
	}
	return fs
}

func overlapsScalar(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	p := [4]value.Datum{a[0], a[1], a[2], a[3]}
	for _, i := range []int{1, 3} {
		if p[i].Kind != value.Interval {
			continue
		}
		if p[i-1].IsNull() {
			p[i] = value.NullDatum
			continue
		}
		if p[i-1].Infinite() != 0 {
			p[i] = p[i-1]
			continue
		}
		if p[i-1].Kind == value.Time {
			p[i] = value.NewInt(value.Time, value.AddTime(p[i-1].I, p[i].V))
			continue
		}
		v, err := value.AddInterval(p[i-1].I, p[i].V)
		if err != nil {
			return value.NullDatum, err
		}
		p[i] = value.NewInt(p[i-1].Kind, v)
	}
	for _, i := range []int{0, 2} {
		switch s, e := p[i], p[i+1]; {
		case s.IsNull() && e.IsNull():
			return value.NullDatum, nil
		case s.IsNull(), !e.IsNull() && s.I > e.I:
			p[i], p[i+1] = e, s
		}
	}
	return periodsOverlap(p[0], p[1], p[2], p[3]), nil
}

// periodsOverlap evaluates OVERLAPS for periods whose starts are not NULL. It follows
// overlaps_timestamp in PostgreSQL's timestamp.c.
func periodsOverlap(s1, e1, s2, e2 value.Datum) value.Datum {
	if s1.I < s2.I {
		s1, e1, s2, e2 = s2, e2, s1, e1
	}
	switch {
	case s1.I == s2.I:
		if e1.IsNull() || e2.IsNull() {
			return value.NullDatum
		}
		return value.NewBool(true)
	case e2.IsNull():
		return value.NullDatum
	case s1.I < e2.I:
		return value.NewBool(true)
	case e1.IsNull():
		return value.NullDatum
	}
	return value.NewBool(false)
}
