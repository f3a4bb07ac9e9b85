package load

import (
	"encoding/binary"
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/deprecated"
	"github.com/parquet-go/parquet-go/format"

	"weir/stream/value"
)

// leaf describes the values of a leaf column of a Parquet file.
type leaf struct {
	sql    value.Type     // the type that holds them
	append valueFormatter // formats a value for the text of the file; nil if Weir has no such type
	quoted bool
	// literal formats a value as an SQL literal, if append does not. The text of a file must not
	// change between releases, so append cannot be corrected.
	literal valueFormatter
}

// leafOf returns the description of a column. The library does not interpret every annotation, so
// the element of the schema is needed too.
func leafOf(t parquet.Type, e *format.SchemaElement) (l leaf) {
	l.append, l.quoted = formatterOf(t)
	l.sql = value.Of(physicalKinds[t.Kind()])
	if t.Kind() == parquet.Int96 {
		l.literal = appendInt96
	}
	if _, ok := e.LogicalType.Value.(*format.Float16Type); ok {
		l.sql, l.literal = value.Of(value.Float4), appendFloat16
	}
	if e.ConvertedType.Valid && e.ConvertedType.V == deprecated.Interval {
		l.sql, l.literal = value.Of(value.Interval), appendInterval
	}
	if t.LogicalType() == nil {
		return l
	}
	switch logical := t.LogicalType().Value.(type) {
	case *format.StringType, *format.EnumType, *format.NullType:
		l.sql = value.Of(value.Text)
	case *format.JsonType:
		l.sql = value.Of(value.JSONB)
	case *format.DecimalType:
		l.sql = value.Of(value.Numeric)
		if logical.Precision <= value.MaxPrecision && logical.Scale >= 0 &&
			logical.Scale <= logical.Precision {
			l.sql.Precision, l.sql.Scale = uint8(logical.Precision), uint8(logical.Scale)
		}
	case *format.DateType:
		l.sql, l.literal = value.Of(value.Date), withInfinities(l.append, math.MaxInt32)
	case *format.TimestampType:
		if l.sql = value.Of(value.Timestamp); logical.IsAdjustedToUTC {
			l.sql = value.Of(value.TimestampTZ)
		}
		if logical.Unit.Value.Duration() > time.Nanosecond { // whose largest value is in 2262
			l.literal = withInfinities(l.append, math.MaxInt64)
		}
	case *format.TimeType:
		l.sql, l.literal = value.Of(value.Time), withEndOfDay(l.append, logical.Unit)
	case *format.IntType:
		l.sql = integerType(int(logical.BitWidth), logical.IsSigned)
	case *format.UUIDType:
		l.sql, l.literal = value.Of(value.UUID), appendUUID
	}
	return l
}

// physicalKinds maps the types of values without an annotation.
var physicalKinds = map[parquet.Kind]value.Kind{
	parquet.Boolean: value.Bool, parquet.Int32: value.Int4, parquet.Int64: value.Int8,
	parquet.Int96: value.TimestampTZ, parquet.Float: value.Float4, parquet.Double: value.Float8,
	parquet.ByteArray: value.Bytea, parquet.FixedLenByteArray: value.Bytea,
}

func integerType(bits int, signed bool) value.Type {
	if !signed {
		bits++
	}
	switch {
	case bits <= 16:
		return value.Of(value.Int2)
	case bits <= 32:
		return value.Of(value.Int4)
	case bits <= 64:
		return value.Of(value.Int8)
	}
	return value.Type{Kind: value.Numeric, Precision: 20}
}

// literalFor returns the formatter for a column of type target, or nil if append serves.
func (l *leaf) literalFor(target value.Type) (literal valueFormatter, quoted bool) {
	switch {
	case target.Kind == value.Bytea || target.Elem == value.Bytea:
		return nil, false
	case l.sql.Kind == value.Bytea && (target.Kind == value.Text || target.Elem == value.Text):
		return appendBytes, true // Impala and Hive do not annotate their strings
	}
	return l.literal, false
}

// appendFloat16 formats an IEEE 754 half-precision number, which a real holds exactly.
func appendFloat16(dst []byte, v parquet.Value) []byte {
	bits := binary.LittleEndian.Uint16(v.ByteArray())
	exponent, fraction := int(bits>>10&0x1f), float64(bits&0x3ff)
	f := math.Ldexp(1024+fraction, exponent-25)
	switch {
	case exponent == 0:
		f = math.Ldexp(fraction, -24)
	case exponent == 0x1f && fraction == 0:
		f = math.Inf(1)
	case exponent == 0x1f:
		f = math.NaN()
	}
	if bits>>15 == 1 {
		f = -f
	}
	return strconv.AppendFloat(dst, f, 'f', -1, 64)
}

// appendInt96 formats a Julian day and nanoseconds. Spark computes them from microseconds in 64
// bits, which wrap around for very late dates; the same arithmetic restores those.
func appendInt96(dst []byte, v parquet.Value) []byte {
	n := v.Int96()
	nanos, days := int64(n[1])<<32|int64(n[0]), int64(int32(n[2]))-2_440_588
	if int32(n[2]) < 0 {
		return appendTimestamp(dst, time.UnixMicro(days*86_400_000_000+nanos/1000), true)
	}
	return appendTimestamp(dst, time.Unix(days*86_400, nanos), true)
}

func appendInterval(dst []byte, v parquet.Value) []byte {
	b, order := v.ByteArray(), binary.LittleEndian
	return fmt.Appendf(dst, "%d months %d days %d milliseconds", order.Uint32(b), order.Uint32(b[4:]),
		order.Uint32(b[8:]))
}

func appendUUID(dst []byte, v parquet.Value) []byte {
	b := v.ByteArray()
	return fmt.Appendf(dst, "%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}

// withEndOfDay extends a formatter of times of day by 24:00:00.
func withEndOfDay(clock valueFormatter, unit format.TimeUnit) valueFormatter {
	day := int64(24 * time.Hour / unit.Value.Duration())
	return func(dst []byte, v parquet.Value) []byte {
		if v.Int64() == day {
			return append(dst, "24:00:00"...)
		}
		return clock(dst, v)
	}
}

// withInfinities extends a formatter of dates or timestamps by the infinities, which weir export
// and DuckDB write as the largest integer and its negation.
func withInfinities(finite valueFormatter, largest int64) valueFormatter {
	return func(dst []byte, v parquet.Value) []byte {
		n := v.Int64()
		if v.Kind() == parquet.Int32 {
			n = int64(v.Int32())
		}
		switch n {
		case largest:
			return append(dst, "infinity"...)
		case -largest:
			return append(dst, "-infinity"...)
		}
		return finite(dst, v)
	}
}
