package times

import "weir/stream/value"

import (
	"weir/stream/fn"
)

// calendarFunctions returns the functions that extract fields from times, truncate them, and
// construct them.
func calendarFunctions() []*fn.Form {
	n, iv := value.Numeric, value.Interval
	var fs []*fn.Form
	for _, k := range []value.Kind{
		value.Date, value.Time, value.Timestamp, value.TimestampTZ, iv,
	} {
		fs = append(fs,
			fn.Define("extract", n, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				d, err := value.Extract(a[0].S, a[1])
				return value.NewDecimal(d), err
			}, value.Text, k).Fast(extractAll).
				Describe("Returns a field of a date, time, timestamp or interval as a numeric.",
					"extract(hour FROM timestamp '2001-02-16 20:38:40')", "20").
				Example("extract(epoch FROM interval '1 day 2 hours')", "93600.000000"),
			fn.Define("date_part", value.Float8,
				func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
					return datePart(a[0].S, a[1])
				}, value.Text, k).
				Describe("Returns a field of a date, time, timestamp or interval as a float8.",
					"date_part('hour', timestamp '2001-02-16 20:38:40')", "20"))
	}
	for _, k := range []value.Kind{value.Timestamp, value.TimestampTZ} {
		fs = append(fs, truncFunction(k), binFunction(k))
	}
	fs = append(fs, fn.Define("date_trunc", iv,
		func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			v, err := value.TruncInterval(a[0].S, a[1].V)
			return value.NewInterval(v), err
		}, value.Text, iv))
	return append(fs, makers()...)
}

// datePart implements date_part, which treats a date as its midnight and returns float8.
func datePart(field string, d value.Datum) (value.Datum, *value.Error) {
	if d.Kind == value.Date {
		t, err := value.TimestampFromParts(d.I, 0)
		if err != nil {
			return value.NullDatum, err
		}
		d = value.NewTimestamp(t)
	}
	n, err := value.Extract(field, d)
	if err != nil {
		return value.NullDatum, err
	}
	return value.NewFloat(value.Float8, n.Float()), nil
}

func truncFunction(k value.Kind) *fn.Form {
	return fn.Define("date_trunc", k,
		func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			v, err := value.TruncTimestamp(a[0].S, k, a[1].I)
			return value.NewInt(k, v), err
		}, value.Text, k).Fast(func(c *fn.KernelCall) {
		field, t := c.Args[0], c.Args[1]
		var trunc func(int64) (int64, *value.Error)
		for i := range c.Rows {
			if trunc == nil || field.Mask != 0 {
				trunc = value.Truncation(string(field.Vec.Text(i&field.Mask)), k)
			}
			v, err := trunc(t.Vec.Ints[i&t.Mask])
			c.Out.Ints[i] = v
			if err != nil {
				c.Fail(i, err)
			}
		}
	}).
		Describe("Truncates a timestamp or interval to a precision such as the hour, optionally in a "+
			"given time zone.",
			"date_trunc('hour', timestamp '2001-02-16 20:38:40')", "2001-02-16 20:00:00")
}

func binFunction(k value.Kind) *fn.Form {
	return fn.Define("date_bin", k, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		v, err := value.Bin(a[0].V, a[1].I, a[2].I)
		return value.NewInt(k, v), err
	}, value.Interval, k, k).Fast(func(c *fn.KernelCall) {
		w, t, o := c.Args[0], c.Args[1], c.Args[2]
		for i := range c.Rows {
			v, err := value.Bin(w.Vec.Ivs[i&w.Mask], t.Vec.Ints[i&t.Mask], o.Vec.Ints[i&o.Mask])
			c.Out.Ints[i] = v
			if err != nil {
				c.Fail(i, err)
			}
		}
	}).
		Describe("Returns the start of the bin that contains a timestamp, for bins of a given length "+
			"aligned with an origin.",
			"date_bin('15 minutes', timestamp '2020-02-11 15:44:17', timestamp '2001-01-01')",
			"2020-02-11 15:30:00")
}

// makers returns the functions that construct dates and times from numbers.
func makers() []*fn.Form {
	i4, f8 := value.Int4, value.Float8
	return []*fn.Form{
		fn.Define("make_date", value.Date,
			func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				v, err := value.MakeDate(a[0].I, a[1].I, a[2].I)
				return value.NewDate(v), err
			}, i4, i4, i4).
			Describe("Creates a date from year, month and day. A negative year means BC.",
				"make_date(2013, 7, 15)", "2013-07-15"),
		fn.Define("make_time", value.Time,
			func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				v, err := value.MakeTime(a[0].I, a[1].I, a[2].F)
				return value.NewInt(value.Time, v), err
			}, i4, i4, f8).
			Describe("Creates a time from hour, minute and seconds.", "make_time(8, 15, 23.5)",
				"08:15:23.5"),
		fn.Define("make_timestamp", value.Timestamp,
			func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				day, err := value.MakeDate(a[0].I, a[1].I, a[2].I)
				if err != nil {
					return value.NullDatum, err
				}
				inDay, err := value.MakeTime(a[3].I, a[4].I, a[5].F)
				if err != nil {
					return value.NullDatum, err
				}
				v, err := value.TimestampFromParts(day, inDay)
				return value.NewTimestamp(v), err
			}, i4, i4, i4, i4, i4, f8).
			Describe("Creates a timestamp from year, month, day, hour, minute and seconds.",
				"make_timestamp(2013, 7, 15, 8, 15, 23.5)", "2013-07-15 08:15:23.5"),
		fn.Define("to_timestamp", value.TimestampTZ,
			func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				v, err := value.TimestampFromEpoch(a[0].F)
				return value.NewTimestampTZ(v), err
			}, f8).
			Example("to_timestamp(1284352323)", "2010-09-13 04:32:03+00"),
	}
}

// extractAll is the kernel for extract. It looks up a constant field name only once.
func extractAll(c *fn.KernelCall) {
	names, of := c.Args[0], c.Args[1]
	var field value.DateField
	for i := range c.Out.Decs {
		if c.Out.IsNull(i) {
			continue
		}
		if names.Mask != 0 || field == (value.DateField{}) {
			field = value.DateFieldNamed(string(names.Text(i)))
		}
		var err *value.Error
		if c.Out.Decs[i], err = field.Of(of.Vec.Datum(i & of.Mask)); err != nil {
			c.Fail(i, err)
		}
	}
}
