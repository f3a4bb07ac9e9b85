package times

import "weir/stream/value"

import (
	"weir/stream/fn"
	"weir/stream/fn/numbers"
)

// timeFunctions returns the operators on dates, times, timestamps and intervals.
func timeFunctions() []*fn.Form {
	fs := dateOperators()
	for _, k := range []value.Kind{value.Timestamp, value.TimestampTZ} {
		fs = append(fs, shiftFunctions(k)...)
		fs = append(fs, fn.Define("sub", value.Interval,
			func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				return value.NewInterval(value.SubTimestamps(a[0].I, a[1].I)), nil
			}, k, k).Safe())
	}
	return append(fs, clockOperators()...)
}

// shiftFunctions returns the operators that add an interval to a timestamp or subtract it.
func shiftFunctions(k value.Kind) []*fn.Form {
	iv := value.Interval
	shift := func(name string, at, by int, op func(int64, value.IntervalValue) (int64, *value.Error),
		args ...value.Kind,
	) *fn.Form {
		return fn.Define(name, k, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			v, err := op(a[at].I, a[by].V)
			return value.NewInt(k, v), err
		}, args...).Fast(func(c *fn.KernelCall) {
			t, w := c.Args[at], c.Args[by]
			for i := range c.Rows {
				v, err := op(t.Vec.Ints[i&t.Mask], w.Vec.Ivs[i&w.Mask])
				c.Out.Ints[i] = v
				if err != nil {
					c.Fail(i, err)
				}
			}
		})
	}
	return []*fn.Form{
		shift("add", 0, 1, value.AddInterval, k, iv).
			Example("timestamp '2024-01-31 10:00' + interval '1 month'", "2024-02-29 10:00:00"),
		shift("add", 1, 0, value.AddInterval, iv, k),
		shift("sub", 0, 1, value.SubInterval, k, iv).
			Example("timestamp '2024-03-01 10:00' - interval '1 day'", "2024-02-29 10:00:00"),
	}
}

// dateOperators returns the operators on dates. Adding days (int4) yields a date, and adding an
// interval or a time yields a timestamp.
func dateOperators() []*fn.Form {
	d, i4, ts := value.Date, value.Int4, value.Timestamp
	days := func(at, by int, sign int64) fn.Scalar {
		return func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			v, err := value.AddDays(a[at].I, sign*a[by].I)
			return value.NewDate(v), err
		}
	}
	shift := func(at, by int, op func(int64, value.IntervalValue) (int64, *value.Error)) fn.Scalar {
		return func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			t, err := value.TimestampFromParts(a[at].I, 0)
			if err != nil {
				return value.NullDatum, err
			}
			t, err = op(t, a[by].V)
			return value.NewTimestamp(t), err
		}
	}
	join := func(date, clock int) fn.Scalar {
		return func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			t, err := value.TimestampFromParts(a[date].I, a[clock].I)
			return value.NewTimestamp(t), err
		}
	}
	return []*fn.Form{
		fn.Define("add", d, days(0, 1, 1), d, i4).
			Example("date '2024-01-31' + 1", "2024-02-01"),
		fn.Define("add", d, days(1, 0, 1), i4, d),
		fn.Define("sub", d, days(0, 1, -1), d, i4),
		fn.Define("sub", i4, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return numbers.IntResult(i4, a[0].I-a[1].I, true)
		}, d, d).Safe().
			Example("date '2024-03-01' - date '2024-02-01'", "29"),
		fn.Define("add", ts, shift(0, 1, value.AddInterval), d, value.Interval),
		fn.Define("add", ts, shift(1, 0, value.AddInterval), value.Interval, d),
		fn.Define("sub", ts, shift(0, 1, value.SubInterval), d, value.Interval),
		fn.Define("add", ts, join(0, 1), d, value.Time), fn.Define("add", ts, join(1, 0), value.Time, d),
	}
}

// clockOperators returns the operators on time of day, which wraps around at midnight.
func clockOperators() []*fn.Form {
	t, iv := value.Time, value.Interval
	move := func(at, by int, op func(int64, value.IntervalValue) int64) fn.Scalar {
		return func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return value.NewInt(t, op(a[at].I, a[by].V)), nil
		}
	}
	return []*fn.Form{
		fn.Define("add", t, move(0, 1, value.AddTime), t, iv).Safe(),
		fn.Define("add", t, move(1, 0, value.AddTime), iv, t).Safe(),
		fn.Define("sub", t, move(0, 1, value.SubTime), t, iv).Safe(),
		fn.Define("sub", iv, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return value.NewInterval(value.IntervalValue{Micros: a[0].I - a[1].I}), nil
		}, t, t).Safe(),
	}
}
