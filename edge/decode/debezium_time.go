package decode

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"weir/edge/record"
	"weir/stream/value"
)

// infiniteDates and infiniteTimes hold the signs of the infinities that Debezium encodes as
// numbers. The numbers differ between its releases, but not between units.
var (
	infiniteDates = map[string]int{"2146033979": 1, "-2147472692": 1, "-2147472691": -1}
	infiniteTimes = map[string]int{
		"9223372036825200000": 1, "9223372036854775807": 1, "infinity": 1,
		"-9223372036832400000": -1, "-9223372036854775808": -1, "-infinity": -1,
	}
)

const zonedTimestamp = "io.debezium.time.ZonedTimestamp"

// distantTime converts a date or timestamp of Debezium that is infinite, or outside the years 1 to
// 9999. In other records, such a value suggests a wrong unit. ok is false for all other values.
func (s *Decoder) distantTime(v record.Value, t value.Type) (_ value.Datum, ok bool) {
	if t.Kind != value.Date && !isTimestamp(t) ||
		!s.rule.Debezium && !strings.HasPrefix(v.Logical, "io.debezium.time.") {
		return value.NullDatum, false
	}
	sign := infiniteTimes[v.Text]
	if sign == 0 && (t.Kind == value.Date || temporals[v.Logical].kind == value.Date) {
		sign = infiniteDates[v.Text]
	}
	if sign != 0 {
		return value.NewInfinite(t.Kind, sign), true
	}
	var d value.Datum
	if v.Kind == record.String {
		d, ok = parseDistantYear(v, t.Kind)
	} else {
		d, ok = countDistantTime(v, t.Kind)
	}
	if !ok {
		return d, false
	}
	fitted, err := t.FitExact(d, false)
	return fitted, err == nil && (fitted.I == d.I || s.rule.Round)
}

// parseDistantYear parses the form of ISO 8601 for years such as -0043, 0000 (1 BC) and +12000.
func parseDistantYear(v record.Value, kind value.Kind) (_ value.Datum, ok bool) {
	text := v.Text
	if len(text) < len("0000-01-01") || text[0] != '+' && text[0] != '-' && text[:5] != "0000-" ||
		v.Logical != "" && stringTypes[v.Logical] != kind &&
			(v.Logical != zonedTimestamp || kind != value.TimestampTZ) {
		return value.NullDatum, false
	}
	end := digitsEnd(text, 1)
	year, err := strconv.ParseInt(text[:end], 10, 32)
	if err != nil || !strings.HasPrefix(text[end:], "-") {
		return value.NullDatum, false
	}
	era := ""
	if year < 1 {
		year, era = 1-year, " BC"
	}
	rest := strings.Replace(strings.TrimSuffix(text[end:], "Z"), "T", " ", 1)
	d, invalid := value.Parse(fmt.Sprintf("%04d%s%s", year, rest, era), value.Of(kind))
	return d, invalid == nil
}

// countDistantTime converts a number of days, or of the units that the logical type states.
func countDistantTime(v record.Value, kind value.Kind) (_ value.Datum, ok bool) {
	from := temporals[v.Logical]
	if v.Logical == "" {
		from = temporals["date"]
	}
	n, err := strconv.ParseInt(v.Text, 10, 64)
	if err != nil || from.kind != kind || from.unit < time.Microsecond {
		return value.NullDatum, false
	}
	scale, perDay := int64(1), int64(day/from.unit)
	if kind != value.Date {
		scale = from.unit.Microseconds()
	}
	const secondsPerDay = int64(day / time.Second)
	usual := n >= firstSecond/secondsPerDay*perDay && n < endSecond/secondsPerDay*perDay
	lo, hi := kind.IntRange()
	if usual || n < lo/scale || n > hi/scale {
		return value.NullDatum, false
	}
	return value.NewInt(kind, n*scale), true
}
