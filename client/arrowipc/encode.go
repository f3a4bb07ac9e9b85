package arrowipc

import (
	"encoding/binary"
	"math"
	"math/bits"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/decimal256"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"weir/stream/value"
)

// Arrow has no infinite dates and timestamps. Like DuckDB, Weir uses the largest integer and its
// negation, which sort correctly and leave the smallest integer to pandas' NaT.
const (
	infiniteDate      = math.MaxInt32
	infiniteTimestamp = math.MaxInt64
)

// maxOffset is the most bytes or elements that one column of a record batch can hold.
const maxOffset = math.MaxInt32

var errBatchTooLarge = value.Errorf(value.StateTooLarge, "a record batch holds more than 2 GiB")

// encode converts v. The result may share memory with v.
func (c *column) encode(v *value.Vec) (arrow.ArrayData, *value.Error) {
	var children []arrow.ArrayData
	var values [][]byte
	var fault *value.Error
	if k := c.Type.Kind; k == value.Array || k == value.Record {
		children, values, fault = c.encodeNested(v)
	} else {
		values, fault = c.encodeScalars(v)
	}
	if fault != nil {
		return nil, fault
	}
	valid, nulls := validity(v)
	buffers := []*memory.Buffer{valid}
	for _, b := range values {
		buffers = append(buffers, memory.NewBufferBytes(b))
	}
	return array.NewData(c.dataType(), v.Len(), buffers, children, nulls, 0), nil
}

// validity returns Arrow's validity bitmap for v, or nil if v has no NULL.
func validity(v *value.Vec) (_ *memory.Buffer, nulls int) {
	if !v.HasNulls() {
		return nil, 0
	}
	var valid []byte
	for w := 0; w*64 < v.Len(); w++ {
		var word uint64
		if w < len(v.Nulls) {
			word = v.Nulls[w]
		}
		if rest := v.Len() - w*64; rest < 64 {
			word &= 1<<rest - 1
		}
		nulls += bits.OnesCount64(word)
		valid = binary.LittleEndian.AppendUint64(valid, ^word)
	}
	return memory.NewBufferBytes(valid), nulls
}

func (c *column) encodeNested(v *value.Vec) ([]arrow.ArrayData, [][]byte, *value.Error) {
	parts, offsets, fault := c.split(v)
	if fault != nil {
		return nil, nil, fault
	}
	children := make([]arrow.ArrayData, len(parts))
	for i, part := range parts {
		if children[i], fault = c.children[i].encode(part); fault != nil {
			return nil, nil, fault
		}
	}
	if offsets == nil {
		return children, nil, nil
	}
	return children, [][]byte{arrow.GetBytes(offsets)}, nil
}

// encodeScalars returns the buffers that follow the validity bitmap.
func (c *column) encodeScalars(v *value.Vec) ([][]byte, *value.Error) {
	var b []byte
	switch k := c.Type.Kind; k {
	case value.Bool:
		b = make([]byte, (v.Len()+7)/8)
		for i, x := range v.Ints {
			b[i/8] |= byte(x) << (i % 8)
		}
	case value.Int2:
		b = narrow[int16](v.Ints)
	case value.Int4:
		b = narrow[int32](v.Ints)
	case value.Int8:
		b = arrow.GetBytes(v.Ints)
	case value.Float4:
		b = narrow[float32](v.Floats)
	case value.Float8:
		b = arrow.GetBytes(v.Floats)
	case value.Date:
		b = narrow[int32](withInfinities(v, infiniteDate))
	case value.Timestamp, value.TimestampTZ:
		b = arrow.GetBytes(withInfinities(v, infiniteTimestamp))
	case value.Time:
		return encodeTimes(v)
	case value.Interval:
		return encodeIntervals(v)
	case value.Numeric:
		return c.encodeDecimals(v)
	case value.UUID:
		b = make([]byte, 16*v.Len())
		for i := range v.Len() {
			copy(b[16*i:], v.Text(i))
		}
	default:
		if _, padded := c.Type.Length(); padded {
			v = formatted(v, func(dst []byte, i int) []byte { return c.Type.Padded(dst, v.Text(i)) })
		}
		return encodeBytes(v)
	}
	return [][]byte{b}, nil
}

func narrow[To int16 | int32 | float32, From int64 | float64](from []From) []byte {
	to := make([]To, len(from))
	for i, x := range from {
		to[i] = To(x)
	}
	return arrow.GetBytes(to)
}

func withInfinities(v *value.Vec, infinity int64) []int64 {
	if !v.HasInfinite() {
		return v.Ints
	}
	out := make([]int64, v.Len())
	for i, x := range v.Ints {
		if sign := value.NewInt(v.Type.Kind, x).Infinite(); sign != 0 {
			x = int64(sign) * infinity
		}
		out[i] = x
	}
	return out
}

func encodeTimes(v *value.Vec) ([][]byte, *value.Error) {
	for _, x := range v.Ints {
		if x == value.MicrosPerDay {
			return nil, value.Errorf(value.StateDatetimeOverflow, "Arrow has no time 24:00:00")
		}
	}
	return [][]byte{arrow.GetBytes(v.Ints)}, nil
}

func encodeIntervals(v *value.Vec) ([][]byte, *value.Error) {
	out := make([]arrow.MonthDayNanoInterval, v.Len())
	for i, x := range v.Ivs {
		nanos, ok := value.MulInt64(x.Micros, 1000).Int64()
		if !ok {
			return nil, value.Errorf(value.StateBadIntervalSize,
				"the interval %s has more nanoseconds than Arrow can hold", x.AppendText(nil))
		}
		out[i] = arrow.MonthDayNanoInterval{Months: x.Months, Days: x.Days, Nanoseconds: nanos}
	}
	return [][]byte{arrow.GetBytes(out)}, nil
}

func (c *column) encodeDecimals(v *value.Vec) ([][]byte, *value.Error) {
	precision, scale := c.decimal()
	if precision == 0 {
		return encodeBytes(formatted(v, func(dst []byte, i int) []byte {
			return v.Decs[i].AppendText(dst)
		}))
	}
	t := value.NumericType(precision, scale)
	out := make([]uint64, 0, 2*v.Len())
	for _, d := range v.Decs {
		d, fault := rescale(d, t)
		switch {
		case fault != nil:
			return nil, fault
		case !d.IsFinite():
			return nil, value.Errorf(value.StateUnsupported, "an Arrow decimal cannot hold NaN")
		case precision > value.MaxPrecision:
			words := decimal256.FromBigInt(d.BigInt()).Array()
			out = append(out, words[:]...)
		default:
			out = append(out, d.Coef.Lo, uint64(d.Coef.Hi))
		}
	}
	return [][]byte{arrow.GetBytes(out)}, nil
}

// formatted returns the texts that format gives for the values of v that are not NULL.
func formatted(v *value.Vec, format func(dst []byte, i int) []byte) *value.Vec {
	out := value.NewVec(value.Of(value.Text), v.Len())
	for i := range v.Len() {
		if v.IsNull(i) {
			out.AppendNull()
			continue
		}
		out.Bytes = format(out.Bytes, i)
		out.EndBytes()
	}
	return out
}

func encodeBytes(v *value.Vec) ([][]byte, *value.Error) {
	first, end := v.Offs[0], v.Offs[v.Len()]
	if end-first > maxOffset {
		return nil, errBatchTooLarge
	}
	offsets := make([]int32, v.Len()+1)
	for i := range offsets {
		offsets[i] = int32(v.Offs[i] - first)
	}
	return [][]byte{arrow.GetBytes(offsets), v.Bytes[first:end]}, nil
}
