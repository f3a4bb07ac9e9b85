package times

import (
	"math"

	"weir/stream/fn"
	"weir/stream/value"
)

// Local is the implementation of a function that depends on session settings.
type Local func(s value.Settings, x *fn.Context, a []value.Datum) (value.Datum, *value.Error)

// InZone returns the implementation of a function or cast in the session's time zone, or nil if it
// does not depend on the zone. utc is the ordinary form, to which infinite arguments are delegated.
func InZone(id fn.Func, utc *fn.Form) Local {
	local := inZone[id]
	if local == nil {
		return nil
	}
	return func(s value.Settings, x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		if infinite(a) != 0 && !utc.Nullable {
			return utc.Scalar(x, a)
		}
		return local(s, x, a)
	}
}

// inZone is never modified after initialisation.
var inZone = map[fn.Func]Local{
	"cast(date):timestamptz":      fromLocal,
	"cast(timestamp):timestamptz": fromLocal,
	"cast(timestamptz):timestamp": toLocal(value.Timestamp),
	"cast(timestamptz):date":      toLocal(value.Date),
	"cast(timestamptz):time":      toLocal(value.Time),

	"add(timestamptz,interval)": shiftLocal(0, 1),
	"add(interval,timestamptz)": shiftLocal(1, 1),
	"sub(timestamptz,interval)": shiftLocal(0, -1),

	"age(timestamptz,timestamptz)": ageLocal,
	"date_trunc(text,timestamptz)": truncLocal,
	"extract(text,timestamptz)":    extractLocal,
	"date_part(text,timestamptz)":  datePartLocal,

	"to_timestamp(text,text)":                   scanLocal(false),
	fn.ExactVariant + "to_timestamp(text,text)": scanLocal(true),

	"to_char(timestamptz,text)":                   formatLocal(false),
	fn.ExactVariant + "to_char(timestamptz,text)": formatLocal(true),

	WindowStart + "(interval,timestamptz,interval)": windowLocal(0),
	WindowEnd + "(interval,timestamptz,interval)":   windowLocal(1),

	"make_timestamptz(int4,int4,int4,int4,int4,float8)": makeLocal,

	"overlaps(timestamptz,interval,timestamptz,interval)":    overlapsLocal,
	"overlaps(timestamptz,interval,timestamptz,timestamptz)": overlapsLocal,
	"overlaps(timestamptz,timestamptz,timestamptz,interval)": overlapsLocal,
}

func instant(t int64, err *value.Error) (value.Datum, *value.Error) {
	return value.NewTimestampTZ(t), err
}

func fromLocal(s value.Settings, _ *fn.Context, a []value.Datum) (_ value.Datum, err *value.Error) {
	t := a[0].I
	if a[0].Kind == value.Date {
		if t, err = value.TimestampFromParts(t, 0); err != nil {
			return value.NullDatum, err
		}
	}
	return instant(s.FromLocal(t))
}

func toLocal(k value.Kind) Local {
	return func(s value.Settings, _ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		days, inDay := value.SplitTimestamp(s.ToLocal(a[0].I))
		switch k {
		case value.Time:
			return value.NewInt(k, inDay), nil
		case value.Date:
			d, err := value.AddDays(days, 0)
			return value.NewDate(d), err
		}
		t, err := value.TimestampFromParts(days, inDay)
		return value.NewTimestamp(t), err
	}
}

func shiftLocal(at int, sign int32) Local {
	return func(s value.Settings, _ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		v := a[1-at].V
		calendar := value.IntervalValue{Months: sign * v.Months, Days: sign * v.Days}
		t, err := s.AddInterval(a[at].I, calendar)
		if err != nil {
			return value.NullDatum, err
		}
		if sign < 0 {
			return instant(value.SubInterval(t, value.IntervalValue{Micros: v.Micros}))
		}
		return instant(moved(t, v.Micros))
	}
}

func ageLocal(s value.Settings, _ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	return value.NewInterval(s.Age(a[0].I, a[1].I)), nil
}

func truncLocal(s value.Settings, _ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	d, err := timeZone{zone: s.Zone()}.truncate(a[0].S, a[1].I)
	if err != nil {
		return value.NullDatum, err
	}
	return instant(moved(d.I, 0)) // checks the range
}

func extractLocal(s value.Settings, _ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	n, err := value.DateFieldNamed(a[0].S).In(s, a[1].I)
	return value.NewDecimal(n), err
}

func datePartLocal(s value.Settings, _ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	n, err := value.DateFieldNamed(a[0].S).In(s, a[1].I)
	return value.NewFloat(value.Float8, n.Float()), err
}

func formatLocal(exact bool) Local {
	return func(s value.Settings, x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		f := timestampFields(value.NewTimestamp(s.ToLocal(a[0].I)))
		f.east, f.label, f.exact = s.Offset(a[0].I), s.Label(a[0].I), exact
		b, err := appendTime(x, nil, a[1].S, &f)
		if err != nil || a[1].S == "" {
			return value.NullDatum, err
		}
		return value.NewText(string(b)), nil
	}
}

// scanLocal returns to_timestamp. Its exact variant rounds to the precision of FF1 to FF5.
func scanLocal(exact bool) Local {
	return func(s value.Settings, x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		scan, err := scanTime(x, a[1].S, a[0].S, exact)
		if err != nil {
			return value.NullDatum, err
		}
		days, inDay, err := scan.moment()
		if err != nil {
			return value.NullDatum, err
		}
		t, err := value.TimestampFromParts(days, inDay)
		if err == nil && !scan.zoned {
			t, err = s.FromLocal(t)
		}
		if err == nil && exact && scan.digits > 0 {
			return value.Rounded(value.TimestampTZ, scan.digits).FitExact(value.NewTimestampTZ(t), false)
		}
		return instant(t, err)
	}
}

func makeLocal(s value.Settings, x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	d, err := makeTimestampTZ(x, a)
	if err != nil {
		return value.NullDatum, err
	}
	return instant(s.FromLocal(d.I))
}

func overlapsLocal(s value.Settings, x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	p := [4]value.Datum(a)
	for _, i := range []int{1, 3} {
		if start := p[i-1]; p[i].Kind == value.Interval && !start.IsNull() && start.Infinite() == 0 {
			var err *value.Error
			if p[i], err = instant(s.AddInterval(start.I, p[i].V)); err != nil {
				return value.NullDatum, err
			}
		}
	}
	return overlapsScalar(x, p[:])
}

// FromEpoch implements to_timestamp for a float that may be infinite.
func FromEpoch(_ value.Settings, _ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	if math.IsInf(a[0].F, 0) {
		return value.NewInfinite(value.TimestampTZ, int(math.Copysign(1, a[0].F))), nil
	}
	return instant(value.TimestampFromEpoch(a[0].F))
}
