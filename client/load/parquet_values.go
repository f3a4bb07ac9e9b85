package load

import (
	"encoding/hex"
	"math/big"
	"strconv"
	"strings"
	"time"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/format"
)

// valueFormatter appends the text of a Parquet value to dst.
type valueFormatter = func(dst []byte, v parquet.Value) []byte

// widestDecimal is the number of digits in a decimal of 256 bits.
const widestDecimal = 76

// formatterOf returns the formatter for a Parquet type, or nil if the type has no text form.
func formatterOf(t parquet.Type) (w valueFormatter, quoted bool) {
	if logical := t.LogicalType(); logical != nil {
		switch l := logical.Value.(type) {
		case *format.StringType, *format.EnumType, *format.JsonType:
			return appendBytes, true
		case *format.DecimalType:
			return decimalFormatter(t.Kind(), int(l.Scale)), false
		case *format.DateType:
			return func(dst []byte, v parquet.Value) []byte {
				return time.Unix(int64(v.Int32())*86_400, 0).UTC().AppendFormat(dst, time.DateOnly)
			}, false
		case *format.TimestampType:
			return timestampFormatter(l.Unit, l.IsAdjustedToUTC), false
		case *format.TimeType:
			return timeFormatter(t.Kind(), l.Unit), false
		case *format.IntType:
			if !l.IsSigned {
				return func(dst []byte, v parquet.Value) []byte {
					if v.Kind() == parquet.Int32 {
						return strconv.AppendUint(dst, uint64(v.Uint32()), 10)
					}
					return strconv.AppendUint(dst, v.Uint64(), 10)
				}, false
			}
		case *format.UUIDType:
			return func(dst []byte, v parquet.Value) []byte {
				return hex.AppendEncode(dst, v.ByteArray())
			}, false
		case *format.NullType:
			return func(dst []byte, _ parquet.Value) []byte { return dst }, false
		case *format.VariantType, *format.BsonType, *format.GeometryType, *format.GeographyType:
			return nil, false
		}
	}
	return physicalFormatter(t.Kind()), false
}

// physicalFormatter returns the formatter for values that have no logical type.
func physicalFormatter(k parquet.Kind) valueFormatter {
	switch k {
	case parquet.Boolean:
		return func(dst []byte, v parquet.Value) []byte { return strconv.AppendBool(dst, v.Boolean()) }
	case parquet.Int32:
		return func(dst []byte, v parquet.Value) []byte {
			return strconv.AppendInt(dst, int64(v.Int32()), 10)
		}
	case parquet.Int64:
		return func(dst []byte, v parquet.Value) []byte { return strconv.AppendInt(dst, v.Int64(), 10) }
	case parquet.Int96: // legacy timestamps of Impala and Spark: Julian day and nanoseconds
		return func(dst []byte, v parquet.Value) []byte {
			n := v.Int96()
			nanos := int64(n[1])<<32 | int64(n[0])
			return appendTimestamp(dst, time.Unix((int64(n[2])-2_440_588)*86_400, nanos), true)
		}
	case parquet.Float:
		return func(dst []byte, v parquet.Value) []byte {
			return strconv.AppendFloat(dst, float64(v.Float()), 'f', -1, 32)
		}
	case parquet.Double:
		return func(dst []byte, v parquet.Value) []byte {
			return strconv.AppendFloat(dst, v.Double(), 'f', -1, 64)
		}
	case parquet.ByteArray, parquet.FixedLenByteArray:
		return func(dst []byte, v parquet.Value) []byte {
			return hex.AppendEncode(append(dst, `\x`...), v.ByteArray())
		}
	}
	return nil
}

func appendBytes(dst []byte, v parquet.Value) []byte { return append(dst, v.ByteArray()...) }

func decimalFormatter(k parquet.Kind, scale int) valueFormatter {
	return func(dst []byte, v parquet.Value) []byte {
		n := new(big.Int)
		switch k {
		case parquet.Int32:
			n.SetInt64(int64(v.Int32()))
		case parquet.Int64:
			n.SetInt64(v.Int64())
		default: // big-endian two's complement
			b := v.ByteArray()
			n.SetBytes(b)
			if len(b) > 0 && b[0] >= 0x80 {
				n.Sub(n, new(big.Int).Lsh(big.NewInt(1), uint(8*len(b))))
			}
		}
		if n.Sign() < 0 {
			dst, n = append(dst, '-'), n.Neg(n)
		}
		digits := n.String()
		if scale < 0 || scale > widestDecimal { // the file's scale must not determine the length
			return strconv.AppendInt(append(append(dst, digits...), 'e'), -int64(scale), 10)
		}
		digits = strings.Repeat("0", max(0, scale+1-len(digits))) + digits
		dst = append(dst, digits[:len(digits)-scale]...)
		if scale > 0 {
			dst = append(append(dst, '.'), digits[len(digits)-scale:]...)
		}
		return dst
	}
}

func timestampFormatter(unit format.TimeUnit, utc bool) valueFormatter {
	one := unit.Value.Duration()
	return func(dst []byte, v parquet.Value) []byte {
		per := int64(time.Second / one)
		seconds, part := v.Int64()/per, v.Int64()%per
		return appendTimestamp(dst, time.Unix(seconds, part*int64(one)), utc)
	}
}

func appendTimestamp(dst []byte, t time.Time, utc bool) []byte {
	dst = t.UTC().AppendFormat(dst, "2006-01-02 15:04:05.999999999")
	if utc {
		dst = append(dst, "+00"...)
	}
	return dst
}

func timeFormatter(k parquet.Kind, unit format.TimeUnit) valueFormatter {
	one := int64(unit.Value.Duration())
	return func(dst []byte, v parquet.Value) []byte {
		n := v.Int64()
		if k == parquet.Int32 {
			n = int64(v.Int32())
		}
		return time.Unix(0, n*one).UTC().AppendFormat(dst, "15:04:05.999999999")
	}
}
