package times

import (
	"slices"
	"strconv"
	"strings"

	"weir/stream/fn"
	"weir/stream/fn/numbers"
	"weir/stream/value"
	"weir/stream/zone"
)

// timeZone is a zone of the tables, or, without one, an offset east of UTC.
type timeZone struct {
	zone   *zone.Zone
	offset int64 // microseconds
}

// timeZoneOf reads an abbreviation, the name of a zone, or a signed number of hours, which is
// POSIX's, positive to the west; in this order, as PostgreSQL does.
func timeZoneOf(name string) (timeZone, *value.Error) {
	if offset, ok := zone.Abbreviation(name); ok {
		return timeZone{offset: int64(offset) * value.MicrosPerSecond}, nil
	}
	if z := zone.Find(name); z != nil {
		return timeZone{zone: z}, nil
	}
	unknown := value.Errorf(value.StateBadParameter, "time zone %q not recognized", name)
	if name == "" || name[0] != '+' && name[0] != '-' {
		return timeZone{}, unknown
	}
	parts := strings.Split(name[1:], ":")
	total, unit := int64(0), int64(3600)
	for i, p := range parts {
		n, err := strconv.ParseUint(p, 10, 8)
		if err != nil || len(parts) > 3 || i > 0 && (n > 59 || len(p) != 2) || i == 0 && n > 15 {
			return timeZone{}, unknown
		}
		total, unit = total+int64(n)*unit, unit/60
	}
	if name[0] == '+' {
		total = -total
	}
	return timeZone{offset: total * value.MicrosPerSecond}, nil
}

// zoneReader is timeZoneOf or extendedZoneOf.
type zoneReader func(name string) (timeZone, *value.Error)

// extendedZoneOf is timeZoneOf with POSIX rules, and abbreviations whose offset has changed.
func extendedZoneOf(name string) (timeZone, *value.Error) {
	if offset, ok := zone.Abbreviation(name); ok {
		return timeZone{offset: int64(offset) * value.MicrosPerSecond}, nil
	}
	if z := zone.Dynamic(name); z != nil {
		return timeZone{zone: z}, nil
	}
	if _, z := zone.Parse(name); z != nil {
		return timeZone{zone: z}, nil
	}
	return timeZoneOf(name) // for its error
}

// extendedFunctions returns the variants that read their zone with extendedZoneOf.
func extendedFunctions() []*fn.Form {
	i4 := value.Int4
	forms := slices.DeleteFunc(zoneFunctions(extendedZoneOf),
		func(f *fn.Form) bool { return f.Args[0] != value.Text })
	forms = append(forms, fn.Define("make_timestamptz", value.TimestampTZ, makeInZone,
		i4, i4, i4, i4, i4, value.Float8, value.Text))
	work := fn.Work{Call: 1, Bytes: 32}
	return fn.Variants(fn.ExtendedVariant, WithInfinity(fn.Costing(work, forms)))
}

// makeInZone is make_timestamptz with a zone, in which a signed number is positive to the east. It
// follows parse_sane_timezone in PostgreSQL's timestamp.c.
func makeInZone(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	local, err := makeTimestampTZ(x, a[:6])
	if err != nil {
		return value.NullDatum, err
	}
	name := a[6].S
	east, err := value.ZoneOffsetOf(name)
	z := timeZone{offset: east * value.MicrosPerSecond}
	switch {
	case err == nil:
	case err.SQLState != value.StateBadDatetime || name != "" && numbers.IsDigit(name[0]):
		return value.NullDatum, value.Errorf(value.StateBadParameter,
			"invalid numeric time zone %q", name)
	default:
		if z, err = extendedZoneOf(name); err != nil {
			return value.NullDatum, err
		}
	}
	return instant(moved(local.I, -z.local(local.I)))
}

// at is the microseconds that the zone is east of UTC at a time.
func (z timeZone) at(utc int64) int64 {
	if z.zone == nil {
		return z.offset
	}
	return int64(z.zone.At(floorSeconds(utc))) * value.MicrosPerSecond
}

// local is the microseconds that the zone is east of UTC at a local time.
func (z timeZone) local(t int64) int64 {
	if z.zone == nil {
		return z.offset
	}
	return int64(z.zone.Local(floorSeconds(t))) * value.MicrosPerSecond
}

func floorSeconds(us int64) int64 {
	s := us / value.MicrosPerSecond
	if us%value.MicrosPerSecond < 0 {
		s--
	}
	return s
}

// moved adds an offset to a time.
func moved(v, offset int64) (int64, *value.Error) {
	return value.AddInterval(v, value.IntervalValue{Micros: offset})
}

// zoneFunctions are AT TIME ZONE and date_trunc in a zone.
func zoneFunctions(zoneOf zoneReader) []*fn.Form {
	ts, tz, t := value.Timestamp, value.TimestampTZ, value.Text
	var fs []*fn.Form
	for _, k := range []fn.Shape{ts, tz} {
		to := tz
		if k == tz {
			to = ts
		}
		shift := func(v int64, z timeZone) (value.Datum, *value.Error) {
			offset := -z.local(v)
			if k == tz {
				offset = z.at(v)
			}
			v, err := moved(v, offset)
			return value.NewInt(to, v), err
		}
		fs = append(fs,
			fn.Define("timezone", to, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				z, err := zoneOf(a[0].S)
				if err != nil {
					return value.NullDatum, err
				}
				return shift(a[1].I, z)
			}, t, k).
				Describe("Converts a timestamptz to local time in a zone, or a timestamp that is local "+
					"time in that zone to a timestamptz.",
					"timestamptz '2024-07-01 12:00+00' AT TIME ZONE 'Europe/Berlin'", "2024-07-01 14:00:00").
				Example("timezone('Europe/Berlin', timestamp '2024-07-01 14:00')", "2024-07-01 12:00:00+00"),
			fn.Define("timezone", to, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				v := a[0].V
				if v.Months != 0 || v.Days != 0 {
					return value.NullDatum, value.Errorf(value.StateBadParameter,
						"interval time zone %q must not include months or days", value.Format(a[0]))
				}
				return shift(a[1].I, timeZone{offset: v.Micros - v.Micros%value.MicrosPerSecond})
			}, value.Interval, k))
	}
	return append(fs, fn.Define("date_trunc", tz, truncInZone(zoneOf), t, tz, t).
		Example("date_trunc('day', timestamptz '2001-02-16 20:38:40+00', 'Australia/Sydney')",
			"2001-02-16 13:00:00+00"))
}

// truncInZone is date_trunc of local time. What begins a day has the offset of its own time.
func truncInZone(zoneOf zoneReader) fn.Scalar {
	return func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		z, err := zoneOf(a[2].S)
		if err != nil {
			return value.NullDatum, err
		}
		if z.zone != nil {
			z.zone = z.zone.Place() // here PostgreSQL takes MSK for Moscow, summer time included
		}
		return z.truncate(a[0].S, a[1].I)
	}
}

func (z timeZone) truncate(field string, t int64) (value.Datum, *value.Error) {
	offset := z.at(t)
	v, err := value.TruncTimestamp(field, value.TimestampTZ, t+offset)
	if err == nil && value.TruncatesToDays(field) {
		offset = z.local(v)
	}
	return value.NewTimestampTZ(v - offset), err
}
