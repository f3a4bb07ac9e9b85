package iceberg

import (
	"bytes"
	"encoding/binary"
	"errors"
	"math"
	"slices"

	"weir/stream/value"
)

// The definition levels of a list. Those of a scalar are 0 for NULL, and otherwise 1.
const (
	nullList = iota
	emptyList
	nullElement
	presentElement
)

const microsPerDay = 86_400_000_000

var le = binary.LittleEndian

// encodePage appends the levels and the values of a column to b.
func encodePage(b []byte, c *value.Vec) (p page, err error) {
	var repetitions, definitions []byte
	if c.Type.Kind == value.Array {
		if c, repetitions, definitions, err = flatten(c); err != nil {
			return p, err
		}
		b = appendLevels(b, repetitions)
	} else {
		definitions = make([]byte, c.Len())
		for i := range definitions {
			if !c.IsNull(i) {
				definitions[i] = 1
			}
		}
	}
	if c.Type.Kind == value.Time && slices.Contains(c.Ints, microsPerDay) {
		return p, errors.New("has the time 24:00:00, which Iceberg cannot represent")
	}
	if c.Type.Kind == value.Numeric && c.HasWideNumeric() {
		return p, errors.New("has NaN, which an Iceberg decimal cannot represent")
	}
	return page{values: len(definitions), raw: appendPlain(appendLevels(b, definitions), c)}, nil
}

// flatten returns the elements of a column of arrays, with their levels.
func flatten(c *value.Vec) (elements *value.Vec, repetitions, definitions []byte, err error) {
	elements = value.NewVec(c.Type.ElemType(), c.Len())
	add := func(repetition int, definition byte) {
		repetitions, definitions = append(repetitions, byte(repetition)), append(definitions, definition)
	}
	for i := range c.Len() {
		switch d := c.Datum(i); {
		case d.IsNull():
			add(0, nullList)
		case value.IsShaped(d):
			return nil, nil, nil, errors.New("has an array with several dimensions or a lower bound " +
				"other than 1, which Iceberg cannot represent")
		case value.ArrayLen(d) == 0:
			add(0, emptyList)
		default:
			for j, e := range value.ArrayElems(d) {
				if elements.AppendDatum(e); e.IsNull() {
					add(min(j, 1), nullElement)
				} else {
					add(min(j, 1), presentElement)
				}
			}
		}
	}
	return elements, repetitions, definitions, nil
}

// appendLevels appends levels as maximal runs, preceded by their length in bytes.
func appendLevels(b, levels []byte) []byte {
	start := len(b)
	b = le.AppendUint32(b, 0)
	for len(levels) > 0 {
		n := 1
		for n < len(levels) && levels[n] == levels[0] {
			n++
		}
		b, levels = append(binary.AppendUvarint(b, uint64(n)<<1), levels[0]), levels[n:]
	}
	le.PutUint32(b[start:], uint32(len(b)-start-4))
	return b
}

// readLevels reads n levels, or returns nil.
func readLevels(b []byte, n int) (levels, rest []byte) {
	for b = b[min(4, len(b)):]; len(levels) < n; {
		run, size := binary.Uvarint(b)
		if size <= 0 || size == len(b) || run>>1 > uint64(n-len(levels)) {
			return nil, nil
		}
		levels, b = append(levels, bytes.Repeat(b[size:size+1], int(run>>1))...), b[size+1:]
	}
	return levels, b
}

// infinities maps the infinite dates or timestamps of Weir to those of DuckDB, and back. The zero
// value maps every integer to itself.
type infinities struct{ low, high, stored int64 }

func infinitiesOf(k value.Kind) (f infinities) {
	switch k {
	case value.Date:
		f.stored = math.MaxInt32
	case value.Timestamp, value.TimestampTZ:
		f.stored = math.MaxInt64
	default:
		return f
	}
	f.low, f.high = value.NewInfinite(k, -1).I, value.NewInfinite(k, 1).I
	return f
}

func (f infinities) encode(x int64) int64 {
	switch x {
	case f.low:
		return -f.stored
	case f.high:
		return f.stored
	}
	return x
}

func (f infinities) decode(x int64) int64 {
	switch x {
	case -f.stored:
		return f.low
	case f.stored:
		return f.high
	}
	return x
}

func appendInt(b []byte, x int64, width int) []byte {
	return le.AppendUint64(b, uint64(x))[:len(b)+width]
}

func readInt(b []byte) int64 {
	if len(b) == 4 {
		return int64(int32(le.Uint32(b)))
	}
	return int64(le.Uint64(b))
}

func bigEndian(x value.Int128) (b [16]byte) {
	binary.BigEndian.PutUint64(b[:], uint64(x.Hi))
	binary.BigEndian.PutUint64(b[8:], x.Lo)
	return b
}

func readBigEndian(b []byte) value.Int128 {
	full := bigEndian(value.Int128FromInt64(int64(int8(b[0])))) // extends the sign
	copy(full[len(full)-len(b):], b)
	return value.Int128{
		Hi: int64(binary.BigEndian.Uint64(full[:])), Lo: binary.BigEndian.Uint64(full[8:]),
	}
}

// appendPlain appends the values that are not NULL, in the PLAIN encoding.
func appendPlain(b []byte, c *value.Vec) []byte {
	kind, p, infinite, bits := c.Type.Kind, primitiveOf(c.Type), infinitiesOf(c.Type.Kind), 0
	b = slices.Grow(b, c.Len()*max(p.width, 4)+len(c.Bytes)+8)
	for i := range c.Len() {
		switch {
		case c.IsNull(i):
		case kind == value.Bool:
			if bits%8 == 0 {
				b = append(b, 0)
			}
			b[len(b)-1] |= byte(c.Ints[i]) << (bits % 8)
			bits++
		case p.physical == physicalBytes:
			text := c.Text(i)
			b = append(le.AppendUint32(b, uint32(len(text))), text...)
		case kind == value.UUID:
			b = append(b, c.Text(i)...)
		case p.physical == physicalFixed:
			full := bigEndian(c.Decs[i].Coef)
			b = append(b, full[len(full)-p.width:]...)
		case kind == value.Numeric:
			b = appendInt(b, int64(c.Decs[i].Coef.Lo), p.width)
		case kind == value.Float4:
			b = le.AppendUint32(b, math.Float32bits(float32(c.Floats[i])))
		case kind == value.Float8:
			b = le.AppendUint64(b, math.Float64bits(c.Floats[i]))
		default:
			b = appendInt(b, infinite.encode(c.Ints[i]), p.width)
		}
	}
	return b
}

// readPlain reads a value for each level that equals present, and returns NULL for the others.
func readPlain(b []byte, t value.Type, levels []byte, present byte) (*value.Vec, error) {
	c, p, infinite, bits := value.NewVec(t, len(levels)), primitiveOf(t), infinitiesOf(t.Kind), 0
	for _, level := range levels {
		if level != present {
			c.AppendNull()
			continue
		}
		width := p.width
		if p.physical == physicalBytes && len(b) >= 4 {
			width, b = int(int32(le.Uint32(b))), b[4:]
		}
		if width < 0 || width > len(b) || t.Kind == value.Bool && bits/8 >= len(b) {
			return nil, errEncoding
		}
		switch v := b[:width]; {
		case t.Kind == value.Bool:
			c.AppendInt(int64(b[bits/8] >> (bits % 8) & 1))
			bits++
		case p.physical == physicalBytes, t.Kind == value.UUID:
			c.AppendBytes(v)
		case p.physical == physicalFixed:
			c.AppendDecimal(value.Decimal{Coef: readBigEndian(v), Scale: t.Scale})
		case t.Kind == value.Numeric:
			c.AppendDecimal(value.Decimal{Coef: value.Int128FromInt64(readInt(v)), Scale: t.Scale})
		case t.Kind == value.Float4:
			c.AppendFloat(float64(math.Float32frombits(le.Uint32(v))))
		case t.Kind == value.Float8:
			c.AppendFloat(math.Float64frombits(le.Uint64(v)))
		default:
			c.AppendInt(infinite.decode(readInt(v)))
		}
		b = b[width:]
	}
	return c, nil
}

// decode is the inverse of encodePage. It accepts more than that writes, so the caller compares.
func (p *page) decode(t value.Type) (*value.Vec, error) {
	levels, b := readLevels(p.raw, p.values)
	if t.Kind != value.Array {
		return readPlain(b, t, levels, 1)
	}
	repetitions := levels
	levels, b = readLevels(b, p.values)
	elements, err := readPlain(b, t.ElemType(), levels, presentElement)
	if err != nil {
		return nil, err
	}
	c := value.NewVec(t, 0)
	var array []value.Datum
	for i, level := range levels {
		if level >= nullElement {
			array = append(array, elements.Datum(i))
		}
		switch {
		case len(array) > value.MaxStoredArrayLen:
			return nil, errEncoding
		case i+1 < len(levels) && repetitions[i+1] != 0:
		case level == nullList:
			c.AppendNull()
		default:
			d := value.NewArray(elements.Type, array)
			if !value.ValidArray(elements.Type, []byte(d.S)) {
				return nil, errEncoding
			}
			c.AppendDatum(d)
			array = array[:0]
		}
	}
	return c, nil
}
