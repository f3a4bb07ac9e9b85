package wasm

import (
	"encoding/binary"
	"math"

	"weir/stream/value"
	"weir/stream/wasm/instrument"
)

// MaxResultBytes limits a result that is returned through memory.
const MaxResultBytes = 64 << 10

const (
	int128Bytes   = 16
	numericBytes  = int128Bytes + 1
	intervalBytes = 16
	uuidBytes     = 16
)

var le = binary.LittleEndian

// direct returns the WebAssembly type of a kind that is passed as a number.
func direct(k value.Kind) (t instrument.ValueType, ok bool) {
	switch k {
	case value.Bool, value.Int2, value.Int4, value.Date:
		return instrument.I32, true
	case value.Int8, value.Time, value.Timestamp, value.TimestampTZ:
		return instrument.I64, true
	case value.Float4:
		return instrument.F32, true
	case value.Float8:
		return instrument.F64, true
	}
	return 0, false
}

// checkType refuses the types whose values cannot be validated here. The labels of an enum, for
// example, are in the catalog.
func checkType(t value.Type) *value.Error {
	if t.Kind == value.Null || t.Kind == value.Record || t.EnumNumber() > 0 ||
		t.Kind == value.Array && (t.Elem == value.Record || t.ElemType().Declared()) {
		return value.Errorf(value.StateUnsupported, "WebAssembly functions cannot use type %s", t)
	}
	return t.Validate()
}

// encodeNumber converts a value that is not NULL.
func encodeNumber(t instrument.ValueType, d value.Datum) uint64 {
	switch t {
	case instrument.I32:
		return uint64(uint32(d.I))
	case instrument.F32:
		return uint64(math.Float32bits(float32(d.F)))
	case instrument.F64:
		return math.Float64bits(d.F)
	}
	return uint64(d.I)
}

func decodeNumber(k value.Kind, bits uint64) (value.Datum, *value.Error) {
	v := int64(bits)
	switch t, _ := direct(k); t {
	case instrument.F32:
		return value.NewFloat(k, float64(math.Float32frombits(uint32(bits)))), nil
	case instrument.F64:
		return value.NewFloat(k, math.Float64frombits(bits)), nil
	case instrument.I32:
		v = int64(int32(bits))
	}
	if k == value.Bool {
		return value.NewBool(v != 0), nil
	}
	if lo, hi := k.StoredRange(); v < lo || v > hi {
		state := value.StateDatetimeOverflow
		if k.IsInteger() {
			state = value.StateOutOfRange
		}
		return value.NullDatum, value.Errorf(state, "%s out of range", value.Of(k))
	}
	return value.NewInt(k, v), nil
}

func appendInt128(dst []byte, v value.Int128) []byte {
	return le.AppendUint64(le.AppendUint64(dst, v.Lo), uint64(v.Hi))
}

func readInt128(b []byte) value.Int128 {
	return value.Int128{Lo: le.Uint64(b), Hi: int64(le.Uint64(b[8:]))}
}

// errWide is the error for an argument that the interface of modules cannot represent.
var errWide = value.Errorf(value.StateUnsupported, "a WebAssembly function cannot take numeric "+
	"NaN, infinity or values of more than 38 digits: round the argument, or pass it as text")

// fixedSize returns the length of the values of a kind in memory, or 0 if it varies.
func fixedSize(k value.Kind) int {
	switch k {
	case value.Numeric:
		return numericBytes
	case value.Interval:
		return intervalBytes
	case value.UUID:
		return uuidBytes
	}
	return 0
}

func encodedSize(d value.Datum) int { return max(fixedSize(d.Kind), len(d.S)) }

// appendValue encodes a value that is passed through memory.
func appendValue(dst []byte, d value.Datum) []byte {
	switch d.Kind {
	case value.Numeric:
		return append(appendInt128(dst, d.D.Coef), d.D.Scale)
	case value.Interval:
		dst = le.AppendUint64(dst, uint64(d.V.Micros))
		return le.AppendUint32(le.AppendUint32(dst, uint32(d.V.Days)), uint32(d.V.Months))
	}
	return append(dst, d.S...)
}

// isParsed reports whether validating a value of type t takes more than a scan of its bytes.
func isParsed(t value.Type) bool {
	return t.Kind == value.JSONB || t.Kind == value.Array || t.Read()
}

// decodeValue validates and copies a result, so that it obeys the invariants of package value.
func decodeValue(t value.Type, b []byte) (d value.Datum, err *value.Error) {
	valid := fixedSize(t.Kind) == 0 || fixedSize(t.Kind) == len(b)
	switch {
	case !valid:
	case t.Kind == value.Numeric:
		n := value.Decimal{Coef: readInt128(b), Scale: b[int128Bytes]}
		if valid = n.Valid(); valid {
			n, err = t.FitNumeric(n)
		}
		d = value.NewDecimal(n)
	case t.Kind == value.Interval:
		d = value.NewInterval(value.IntervalValue{
			Micros: int64(le.Uint64(b)), Days: int32(le.Uint32(b[8:])), Months: int32(le.Uint32(b[12:])),
		})
	case t.Kind == value.Text || t.Kind == value.JSONB:
		d = value.NewBytes(t.Kind, b)
		if err = value.CheckText(d.S); err == nil && t.Kind == value.JSONB {
			d.S, err = value.ParseExactJSON(d.S)
		}
	default:
		d = value.NewBytes(t.Kind, b)
		valid = t.Kind != value.Array || value.ValidArray(t.ElemType(), b) && !d.HasWideNumeric()
	}
	if !valid {
		err = value.Errorf(value.StateBadBinary, "WebAssembly function returned an invalid %s", t)
	}
	return d, err
}
