package arrowipc

import (
	"fmt"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"weir/stream/value"
)

// utcZones are the time zones whose timestamps show the same time once the zone is removed.
var utcZones = []string{"", "UTC", "utc", "Etc/UTC", "Z", "+00:00"}

// timeGetter is valueGetter for Arrow's temporal types.
func timeGetter(a arrow.Array, t value.Type) getter {
	dated := t.Kind == value.Date || t.Kind == value.Timestamp || t.Kind == value.TimestampTZ
	switch from := a.DataType().(type) {
	case *arrow.TimestampType:
		if t.Kind == value.TimestampTZ || dated && slices.Contains(utcZones, from.TimeZone) {
			return fromCounts(a.(*array.Timestamp).Value, from.Unit, t)
		}
	case *arrow.Date64Type:
		if dated {
			return fromCounts(a.(*array.Date64).Value, arrow.Millisecond, t)
		}
	case *arrow.Date32Type:
		if dated {
			return fromDays(a.(*array.Date32), t)
		}
	case *arrow.Time32Type:
		if t.Kind == value.Time {
			return fromCounts(a.(*array.Time32).Value, from.Unit, t)
		}
	case *arrow.Time64Type:
		if t.Kind == value.Time {
			return fromCounts(a.(*array.Time64).Value, from.Unit, t)
		}
	case *arrow.DurationType:
		if t.Kind == value.Interval {
			return fromCounts(a.(*array.Duration).Value, from.Unit, t)
		}
	case *arrow.MonthDayNanoIntervalType:
		if t.Kind == value.Interval {
			return fromIntervals(a.(*array.MonthDayNanoInterval), t)
		}
	}
	return nil
}

// fromCounts converts counts of a unit of time.
func fromCounts[T ~int32 | ~int64](at func(int) T, unit arrow.TimeUnit, t value.Type) getter {
	dated := t.Kind != value.Time && t.Kind != value.Interval
	return func(i int) (value.Datum, *value.Error) {
		count := int64(at(i))
		if dated && (count == infiniteTimestamp || count == -infiniteTimestamp) &&
			unit != arrow.Nanosecond { // there, these are times in 1677 and 2262
			return value.NewInfinite(t.Kind, int(count/infiniteTimestamp)), nil
		}
		micros, fault := toMicros(count, unit, t)
		if fault != nil {
			return value.NullDatum, fault
		}
		return fitMicros(micros, t)
	}
}

func toMicros(count int64, unit arrow.TimeUnit, t value.Type) (int64, *value.Error) {
	if unit == arrow.Nanosecond {
		if count%1000 != 0 {
			return 0, inexact(fmt.Sprintf("%d ns", count), t)
		}
		return count / 1000, nil
	}
	micros, ok := value.MulInt64(count, unit.Multiplier().Microseconds()).Int64()
	if !ok {
		return 0, outOfRange(fmt.Sprintf("%d %s", count, unit), t)
	}
	return micros, nil
}

func fromDays(a *array.Date32, t value.Type) getter {
	return func(i int) (value.Datum, *value.Error) {
		days := int64(a.Value(i))
		if days == infiniteDate || days == -infiniteDate {
			return value.NewInfinite(t.Kind, int(days/infiniteDate)), nil
		}
		micros, ok := value.MulInt64(days, value.MicrosPerDay).Int64()
		switch {
		case t.Kind == value.Date && days >= value.MinDate && days <= value.MaxDate:
			return value.NewDate(days), nil
		case !ok:
			return value.NullDatum, outOfRange(fmt.Sprintf("day %d", days), t)
		}
		return fitMicros(micros, t)
	}
}

func fromIntervals(a *array.MonthDayNanoInterval, t value.Type) getter {
	return func(i int) (value.Datum, *value.Error) {
		x := a.Value(i)
		micros, fault := toMicros(x.Nanoseconds, arrow.Nanosecond, t)
		if fault != nil {
			return value.NullDatum, fault
		}
		return fitDigits(value.NewInterval(
			value.IntervalValue{Months: x.Months, Days: x.Days, Micros: micros}), t)
	}
}

// fitMicros converts microseconds since 1970, since midnight, or of an interval.
func fitMicros(micros int64, t value.Type) (value.Datum, *value.Error) {
	kind := t.Kind
	switch kind {
	case value.Interval:
		return fitDigits(value.NewInterval(value.IntervalValue{Micros: micros}), t)
	case value.Date:
		kind = value.Timestamp
	}
	d := value.NewInt(kind, micros)
	switch lo, hi := kind.IntRange(); {
	case micros < lo || micros > hi:
		return d, outOfRange(fmt.Sprintf("%d us", micros), t)
	case t.Kind != value.Date:
		return fitDigits(d, t)
	case micros%value.MicrosPerDay != 0:
		return d, inexact(value.Format(d), t)
	}
	return value.NewDate(micros / value.MicrosPerDay), nil
}

// fitDigits refuses a value with more fractional digits than t declares.
func fitDigits(d value.Datum, t value.Type) (value.Datum, *value.Error) {
	if !t.Declared() {
		return d, nil
	}
	fitted, fault := t.Fit(d, false)
	if fault == nil && fitted != d {
		fault = inexact(value.Format(d), t)
	}
	return fitted, fault
}

// parseTemporal parses a date, time, timestamp or interval. It refuses the texts of which SQL would
// drop a part: nanoseconds, the time of day after a date, and an offset that the type cannot store.
func parseTemporal(text string, t value.Type) (value.Datum, *value.Error) {
	parse := value.Settings{}.Parse
	d, fault := parse(text, value.Of(t.Kind))
	if fault != nil || d.Infinite() != 0 {
		return d, fault
	}
	exact := true
	if point := strings.LastIndexByte(text, '.'); point >= 0 {
		rest := text[point+1:]
		fraction := rest[:len(rest)-len(strings.TrimLeft(rest, "0123456789"))]
		exact = len(strings.TrimRight(fraction, "0")) <= 6
	}
	switch t.Kind {
	case value.Date, value.Timestamp:
		micros := d.I
		if t.Kind == value.Date {
			micros *= value.MicrosPerDay
		}
		if zoned, fault := parse(text, value.Of(value.TimestampTZ)); fault == nil && zoned.I != micros {
			exact = false
		}
	case value.Time:
		if _, east, fault := value.ParseTimeTZ(text); fault == nil && east != 0 {
			exact = false
		}
	}
	if !exact {
		return d, value.Errorf(value.StateDatetimeOverflow, "type %s cannot hold all of %q", t, text)
	}
	return fitDigits(d, t)
}
