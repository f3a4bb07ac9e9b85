package format

import (
	"encoding/binary"

	"weir/stream/value"
)

// EncodeColumn converts a value as AppendColumn has written it, and appends it to dst.
func (c *Charset) EncodeColumn(
	dst []byte, col Column, b []byte, code int16,
) ([]byte, *value.Error) {
	switch {
	case code == Text:
		return c.Encode(dst, b)
	case col.As == OIDRecords:
		return recodeItems(dst, b, arrayHeader(b), 0, func(int) value.Type { return col.Row }, c.Encode)
	}
	return recode(dst, col.Type, b, c.Encode)
}

// DecodeParams converts the parameters of a Bind message to UTF-8, in place.
func (c *Charset) DecodeParams(types []value.Type, codes []int16, raw [][]byte) error {
	if c == nil {
		return nil
	}
	codes, err := Codes(codes, len(types), "parameter")
	if err != nil {
		return err
	}
	for i, t := range types {
		if codes[i] == Text {
			t = value.Of(value.Text)
		}
		if raw[i], err = c.decodeBinary(t, raw[i]); err != nil {
			return err
		}
	}
	return nil
}

// decodeBinary converts the texts in the binary form of a value to UTF-8.
func (c *Charset) decodeBinary(t value.Type, b []byte) ([]byte, error) {
	if c == nil || len(b) == 0 {
		return b, nil
	}
	out, err := recode(nil, t, b, func(dst, text []byte) ([]byte, *value.Error) {
		out, _, err := c.Decode(text, true)
		return append(dst, out...), err
	})
	if err != nil {
		return nil, err
	}
	return out, nil
}

// converter appends a text in another encoding.
type converter func(dst, text []byte) ([]byte, *value.Error)

// recode appends the binary form b of a value with its texts converted. It copies what is
// malformed, for the parser to report.
func recode(dst []byte, t value.Type, b []byte, convert converter) ([]byte, *value.Error) {
	switch {
	case t.Kind == value.Array:
		return recodeItems(dst, b, arrayHeader(b), 0, func(int) value.Type { return t.ElemType() },
			convert)
	case t.Kind == value.Record:
		fields := t.RecordFields()
		return recodeItems(dst, b, 4, 4, func(i int) value.Type {
			if i >= len(fields) {
				return value.Of(value.Bytea)
			}
			return fields[i].Type
		}, convert)
	case t.Kind == value.Text && t.Spelling() == 0, t.Kind == value.Null,
		t.Kind == value.JSONB: // its version byte is ASCII
		return convert(dst, b)
	}
	return append(dst, b...), nil
}

// arrayHeader returns the number of bytes before the first element of a binary array.
func arrayHeader(b []byte) int {
	if len(b) < 4 {
		return len(b)
	}
	return 12 + 8*int(min(binary.BigEndian.Uint32(b), value.MaxDims))
}

// recodeItems is recode for the elements or fields that follow a header. Each has prefix bytes, a
// length and a value.
func recodeItems(
	dst, b []byte, header, prefix int, typeOf func(i int) value.Type, convert converter,
) (_ []byte, err *value.Error) {
	header = min(header, len(b))
	dst, b = append(dst, b[:header]...), b[header:]
	for i := 0; len(b) >= prefix+4; i++ {
		size := int(int32(binary.BigEndian.Uint32(b[prefix:])))
		if dst, b = append(dst, b[:prefix+4]...), b[prefix+4:]; size == -1 {
			continue
		}
		if size < 0 || size > len(b) {
			break
		}
		at := len(dst)
		if dst, err = recode(dst, typeOf(i), b[:size], convert); err != nil {
			return nil, err
		}
		binary.BigEndian.PutUint32(dst[at-4:], uint32(len(dst)-at))
		b = b[size:]
	}
	return append(dst, b...), nil
}
