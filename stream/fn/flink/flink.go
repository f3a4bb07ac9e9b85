package flink

import (
	"strconv"
	"strings"

	"weir/internal/substr"
	"weir/stream/fn"
	"weir/stream/value"
)

// Functions returns all functions in this package.
func Functions() []*fn.Form {
	text, ts, i4 := value.Text, value.Timestamp, value.Int4
	return append(fn.Variants(fn.FlinkVariant, []*fn.Form{
		fn.Define("date_format", text, dateFormat, ts, text).Costs(fn.Work{Call: 1, Bytes: 16}),
		fn.Define("parse_timestamp", ts, parseTimestamp, text, text).Costs(fn.Work{Call: 1, Bytes: 16}),
		fn.Define("timestampdiff", i4, timestampDiff, text, ts, ts).Costs(fn.Work{Bytes: 128}),
		fn.Define("to_timestamp_ltz", value.TimestampTZ, fromEpoch, value.Int8, i4),
		fn.Define("truncate", value.Float8, truncate, value.Float8, i4).Costs(fn.Work{Call: 16}),
		fn.Define("split_index", text, splitIndex, text, text, i4).
			Costs(fn.Work{Bytes: 64, Product: 2000}),
		regexpExtract(false),
	}), fn.Variants(fn.ExtendedVariant+fn.FlinkVariant, []*fn.Form{regexpExtract(true)})...)
}

// UnitSize returns the length of a time unit, either in months or in microseconds. Both are 0 if
// the unit is unknown.
func UnitSize(unit string) (months int32, micros int64) {
	switch unit {
	case "year":
		return 12, 0
	case "quarter":
		return 3, 0
	case "month":
		return 1, 0
	case "week":
		return 0, 7 * value.MicrosPerDay
	case "day":
		return 0, value.MicrosPerDay
	case "hour":
		return 0, value.MicrosPerHour
	case "minute":
		return 0, value.MicrosPerMinute
	case "second":
		return 0, value.MicrosPerSecond
	}
	return 0, 0
}

// Flink's times lie in the years 1 to 9999. These are the bounds in microseconds since 1970.
const (
	firstTime = -62135596800 * 1_000_000
	endTime   = 253402300800 * 1_000_000
)

var errRange = value.Errorf(value.StateDatetimeOverflow, "timestamp is outside the years 1 to 9999")

func inRange(d value.Datum) bool { return firstTime <= d.I && d.I < endTime }

// timestampDiff counts the whole units from the second argument to the third. Like Flink, it
// ignores digits below a millisecond.
func timestampDiff(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	if !inRange(a[1]) || !inRange(a[2]) {
		return value.NullDatum, errRange
	}
	millis := func(t int64) int64 { return t - (t-firstTime)%1000 }
	from, to := millis(a[1].I), millis(a[2].I)
	var n int64
	switch months, micros := UnitSize(a[0].S); {
	case months > 0:
		n = monthsBetween(from, to) / int64(months)
	case micros > 0:
		n = (to - from) / micros
	default:
		return value.NullDatum, value.Errorf(value.StateBadParameter, "unknown time unit")
	}
	if count, ok := fn.Int32Of(n); ok {
		return value.NewInt4(count), nil
	}
	return value.NullDatum, value.Errorf(value.StateOutOfRange, "integer out of range")
}

// monthsBetween is subtractMonths of Flink's DateTimeUtils, which is not antisymmetric.
func monthsBetween(from, to int64) int64 {
	fromDay, fromTime := value.SplitTimestamp(from)
	toDay, toTime := value.SplitTimestamp(to)
	early, late := min(fromDay, toDay), max(fromDay, toDay)
	y0, m0, _ := value.CivilFromDays(early)
	y1, m1, _ := value.CivilFromDays(late)
	n := (y1-y0)*12 + int64(m1-m0)
	if addMonths(early, n) > late {
		n--
	}
	if toDay < fromDay {
		n = -n
	}
	if addMonths(fromDay, n) == toDay && toTime < fromTime {
		n--
	}
	return n
}

// addMonths moves a day by n months, at most to the end of the resulting month.
func addMonths(days, n int64) int64 {
	y, m, d := value.CivilFromDays(days)
	n += y*12 + int64(m-1)
	y, m = n/12, int(n%12)+1
	return value.DaysFromCivil(y, m, min(d, value.DaysInMonth(y, m)))
}

// fromEpoch converts a number of seconds, milliseconds or microseconds since 1970.
func fromEpoch(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	var scale int64
	switch a[1].I {
	case 0:
		scale = 1_000_000
	case 3:
		scale = 1000
	case 6:
		scale = 1
	default:
		return value.NullDatum, value.Errorf(value.StateBadParameter,
			"the precision of to_timestamp_ltz must be 0, 3 or 6")
	}
	if a[0].I < firstTime/scale || a[0].I >= endTime/scale {
		return value.NullDatum, errRange
	}
	return value.NewTimestampTZ(a[0].I * scale), nil
}

// splitIndex returns the field with an index from 0, or NULL if there is none.
func splitIndex(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	rest, separator := a[0].S, a[1].S
	if separator == "" {
		return value.NullDatum, value.Errorf(value.StateBadParameter,
			"the separator of split_index must not be empty")
	}
	for n, more := a[2].I, rest != ""; n >= 0 && more; n-- {
		var field string
		if field, rest, more = substr.Cut(rest, separator); n == 0 {
			return value.NewText(field), nil
		}
	}
	return value.NullDatum, nil
}

// truncate cuts the shortest decimal form of a float after a number of places. A cast to numeric
// would round it to 15 digits first.
func truncate(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	mantissa, exponent, finite := strings.Cut(strconv.FormatFloat(a[0].F, 'e', -1, 64), "e")
	e, _ := strconv.ParseInt(exponent, 10, 64)
	places := e + a[1].I // that remain in the mantissa
	whole, fraction, _ := strings.Cut(mantissa, ".")
	switch {
	case !finite || places >= int64(len(fraction)):
		return a[0], nil
	case places < 0:
		return value.NewFloat(value.Float8, 0), nil
	}
	cut, _ := strconv.ParseFloat(whole+"."+fraction[:places]+"e"+exponent, 64)
	return value.NewFloat(value.Float8, cut), nil
}
