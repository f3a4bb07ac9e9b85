package decode

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math/big"
	"strconv"
	"strings"
	"time"

	"weir/edge/record"
	"weir/stream/value"
)

// maxDecimalDigits limits the scale and the bytes of an encoded decimal, which determine the length
// of its text.
const maxDecimalDigits = 1000

// scalar is a value whose logical type has been applied. text is its SQL literal, except that a
// bytea holds the bytes themselves. Arrays and records have no text.
type scalar struct {
	kind value.Kind
	text string
}

// physicalKinds maps the kinds of values without a logical type.
var physicalKinds = [...]value.Kind{
	record.Bool: value.Bool, record.Int: value.Int8, record.Float: value.Float8,
	record.String: value.Text, record.Bytes: value.Bytea, record.List: value.Array,
	record.Struct: value.Record, record.JSON: value.JSONB,
}

// temporal is a logical type that counts units since 1970 or since midnight.
type temporal struct {
	kind value.Kind
	unit time.Duration
}

const day = 24 * time.Hour

// temporals lists the temporal types of Avro, Kafka Connect and Debezium that are integers.
// Debezium's MicroDuration is absent, because it only approximates months and days.
var temporals = map[string]temporal{
	"date":                   {value.Date, day},
	"time-millis":            {value.Time, time.Millisecond},
	"time-micros":            {value.Time, time.Microsecond},
	"timestamp-millis":       {value.TimestampTZ, time.Millisecond},
	"timestamp-micros":       {value.TimestampTZ, time.Microsecond},
	"timestamp-nanos":        {value.TimestampTZ, time.Nanosecond},
	"local-timestamp-millis": {value.Timestamp, time.Millisecond},
	"local-timestamp-micros": {value.Timestamp, time.Microsecond},
	"local-timestamp-nanos":  {value.Timestamp, time.Nanosecond},

	"org.apache.kafka.connect.data.Date":      {value.Date, day},
	"org.apache.kafka.connect.data.Time":      {value.Time, time.Millisecond},
	"org.apache.kafka.connect.data.Timestamp": {value.TimestampTZ, time.Millisecond},

	"io.debezium.time.Date":           {value.Date, day},
	"io.debezium.time.Time":           {value.Time, time.Millisecond},
	"io.debezium.time.MicroTime":      {value.Time, time.Microsecond},
	"io.debezium.time.NanoTime":       {value.Time, time.Nanosecond},
	"io.debezium.time.Timestamp":      {value.Timestamp, time.Millisecond},
	"io.debezium.time.MicroTimestamp": {value.Timestamp, time.Microsecond},
	"io.debezium.time.NanoTimestamp":  {value.Timestamp, time.Nanosecond},
}

// stringTypes lists the logical types whose strings are SQL literals, apart from a final Z.
var stringTypes = map[string]value.Kind{
	"uuid":                          value.UUID,
	"io.debezium.data.Uuid":         value.UUID,
	"io.debezium.data.Json":         value.JSONB,
	"io.debezium.time.Interval":     value.Interval,
	"io.debezium.time.IsoDate":      value.Date,
	"io.debezium.time.IsoTime":      value.Time,
	"io.debezium.time.IsoTimestamp": value.Timestamp,
}

const (
	connectDecimal  = "org.apache.kafka.connect.data.Decimal"
	variableDecimal = "io.debezium.data.VariableScaleDecimal"
)

// resolve applies the logical type of a value. Like Avro, it ignores a type that it does not know.
func resolve(v record.Value) (scalar, error) {
	switch v.Kind {
	case record.Invalid:
		return scalar{}, errors.New(v.Text)
	case record.Int:
		if t, ok := temporals[v.Logical]; ok {
			return t.scalar(v.Text)
		}
	case record.Float:
		if v.Logical == connectDecimal { // a JSON number, with all its digits
			return scalar{value.Numeric, v.Text}, nil
		}
	case record.String:
		if v.Logical == zonedTimestamp {
			at, err := time.Parse(time.RFC3339Nano, v.Text)
			if err != nil {
				return scalar{}, fmt.Errorf("%.40q is not a time in the years 1 to 9999", v.Text)
			}
			return timeScalar(value.TimestampTZ, at.Unix(), int64(at.Nanosecond()))
		}
		if kind, ok := stringTypes[v.Logical]; ok {
			return scalar{kind, strings.TrimSuffix(v.Text, "Z")}, nil
		}
	case record.Bytes:
		return resolveBytes(v)
	case record.Struct:
		return resolveStruct(v)
	}
	return scalar{physicalKinds[v.Kind], v.Text}, nil
}

func resolveBytes(v record.Value) (scalar, error) {
	b := []byte(v.Text)
	switch {
	case v.Logical == "decimal" || v.Logical == connectDecimal:
		return decimalScalar(b, int64(v.Scale))
	case v.Logical == "big-decimal": // Avro's encoding of the unscaled bytes, and then of the scale
		size, n := binary.Varint(b)
		if n > 0 && size >= 0 && size < int64(len(b)-n) {
			end := n + int(size)
			if scale, m := binary.Varint(b[end:]); end+m == len(b) {
				return decimalScalar(b[n:end], scale)
			}
		}
		return scalar{}, errors.New("the bytes are not a big-decimal")
	case v.Logical == "uuid" && len(b) == 16:
		return scalar{value.UUID, value.Format(value.NewBytes(value.UUID, b))}, nil
	case v.Logical == "duration" && len(b) == 12:
		part := func(i int) uint32 { return binary.LittleEndian.Uint32(b[4*i:]) }
		text := fmt.Sprintf("P%dM%dDT%d.%03dS", part(0), part(1), part(2)/1000, part(2)%1000)
		return scalar{value.Interval, text}, nil
	}
	return scalar{value.Bytea, v.Text}, nil
}

// resolveStruct applies the logical types that Debezium and Protobuf define as structures.
func resolveStruct(v record.Value) (scalar, error) {
	number := func(name string) int64 {
		n, _ := strconv.ParseInt(v.Field(name).Text, 10, 64) // an absent field is zero
		return n
	}
	const second = int64(time.Second)
	switch nanos := number("nanos"); v.Logical {
	case variableDecimal, "confluent.type.Decimal":
		return decimalScalar([]byte(v.Field("value").Text), number("scale"))
	case "google.type.Decimal":
		return scalar{value.Numeric, v.Field("value").Text}, nil
	case "google.type.Date":
		return scalar{
			value.Date, fmt.Sprintf("%04d-%02d-%02d", number("year"), number("month"), number("day")),
		}, nil
	case "google.type.TimeOfDay":
		if nanos >= 0 && nanos < second {
			return scalar{value.Time, fmt.Sprintf("%02d:%02d:%02d%s", number("hours"), number("minutes"),
				number("seconds"), fraction(nanos))}, nil
		}
	case "google.protobuf.Timestamp":
		if nanos >= 0 && nanos < second {
			return timeScalar(value.TimestampTZ, number("seconds"), nanos)
		}
	case "google.protobuf.Duration":
		switch seconds := number("seconds"); {
		case seconds >= 0 && nanos >= 0 && nanos < second:
			return scalar{value.Interval, clock(seconds, nanos)}, nil
		case seconds <= 0 && nanos <= 0 && nanos > -second:
			return scalar{value.Interval, "-" + clock(-seconds, -nanos)}, nil
		}
	default:
		return scalar{kind: value.Record}, nil
	}
	return scalar{}, fmt.Errorf("the nanoseconds of a %s are out of range", v.Logical)
}

// scalar converts a count of units.
func (t temporal) scalar(count string) (scalar, error) {
	n, err := strconv.ParseInt(count, 10, 64)
	if err != nil || t.unit == day && n != int64(int32(n)) {
		return scalar{}, fmt.Errorf("%.40s is not a valid %s", count, value.Of(t.kind))
	}
	if t.unit == day {
		return timeScalar(t.kind, n*int64(day/time.Second), 0)
	}
	perSecond := int64(time.Second / t.unit)
	seconds, nanos := n/perSecond, n%perSecond*int64(t.unit)
	if t.kind != value.Time {
		return timeScalar(t.kind, seconds, nanos)
	}
	if n < 0 || n > int64(day/t.unit) {
		return scalar{}, fmt.Errorf("%v is not a time of day", count)
	}
	return scalar{value.Time, clock(seconds, nanos)}, nil
}

// firstSecond and endSecond are the Unix times that enclose the years 1 to 9999.
const firstSecond, endSecond = -62_135_596_800, 253_402_300_800

// timeScalar formats a Unix time. Producers encode infinity as a time far outside the accepted
// years.
func timeScalar(kind value.Kind, seconds, nanos int64) (scalar, error) {
	if seconds < firstSecond || seconds >= endSecond {
		return scalar{}, fmt.Errorf("the %s is not in the years 1 to 9999", value.Of(kind))
	}
	layout := "2006-01-02T15:04:05.999999999"
	switch kind {
	case value.Date:
		layout = time.DateOnly
	case value.TimestampTZ:
		layout += "Z"
	}
	return scalar{kind, time.Unix(seconds, nanos).UTC().Format(layout)}, nil
}

// clock formats a time as hours, minutes and seconds.
func clock(seconds, nanos int64) string {
	return fmt.Sprintf("%02d:%02d:%02d%s", seconds/3600, seconds/60%60, seconds%60, fraction(nanos))
}

// fraction formats nanoseconds as the fraction of a second.
func fraction(nanos int64) string {
	return strings.TrimRight(fmt.Sprintf(".%09d", nanos), ".0")
}

// decimalScalar converts a big-endian integer in two's complement, divided by ten to the power of
// scale.
func decimalScalar(unscaled []byte, scale int64) (scalar, error) {
	if len(unscaled) > maxDecimalDigits || scale > maxDecimalDigits || scale < -maxDecimalDigits {
		return scalar{}, fmt.Errorf("a decimal has more than %d bytes or decimal places",
			maxDecimalDigits)
	}
	n, sign := new(big.Int).SetBytes(unscaled), ""
	if len(unscaled) > 0 && unscaled[0] >= 0x80 {
		n.Sub(new(big.Int).Lsh(big.NewInt(1), uint(8*len(unscaled))), n)
		sign = "-"
	}
	digits, places := n.String(), int(scale)
	if places <= 0 {
		return scalar{value.Numeric, sign + digits + strings.Repeat("0", -places)}, nil
	}
	digits = strings.Repeat("0", max(0, places+1-len(digits))) + digits
	point := len(digits) - places
	return scalar{value.Numeric, sign + digits[:point] + "." + digits[point:]}, nil
}
