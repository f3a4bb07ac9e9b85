package format

import (
	"bytes"
	"encoding/binary"
	"fmt"

	"weir/stream/value"
)

const (
	CopySignature  = "PGCOPY\n\xff\r\n\x00"
	copyHeaderSize = len(CopySignature) + 8 // plus the flags and the length of the header extension
)

// binaryRows parses COPY's binary format into rows of text values, with nil for NULL.
func binaryRows(data []byte, types []value.Type, code *Charset) (rows [][]*string, err error) {
	bad := Errorf(stateBadCopy, "COPY data are not in binary format")
	if len(data) < copyHeaderSize || !bytes.HasPrefix(data, []byte(CopySignature)) {
		return nil, bad
	}
	more := binary.BigEndian.Uint32(data[copyHeaderSize-4:])
	if data = data[copyHeaderSize:]; uint64(more) > uint64(len(data)) {
		return nil, bad
	}
	data = data[more:]
	vals := make([]value.Datum, len(types))
	for {
		n, end, err := binaryRow(data, types, code, vals)
		switch {
		case err != nil:
			return nil, err
		case end || len(data) == 0: // the trailer is optional
			return rows, nil
		case n == 0:
			return nil, Errorf(stateBadCopy, "unexpected EOF in COPY data")
		}
		rows, data = append(rows, textsOf(vals)), data[n:]
	}
}

// textsOf returns the text forms of values, with nil for NULL.
func textsOf(vals []value.Datum) []*string {
	row := make([]*string, len(vals))
	for i, d := range vals {
		if !d.IsNull() {
			row[i] = new(string(value.AppendText(nil, d)))
		}
	}
	return row
}

// binaryRow decodes one row into vals and returns its size in bytes, or 0 if data holds only a part
// of it. end reports that data starts with the trailer.
func binaryRow(
	data []byte, types []value.Type, code *Charset, vals []value.Datum,
) (n int, end bool, err error) {
	if len(data) < 2 {
		return 0, false, nil
	}
	fields := int16(binary.BigEndian.Uint16(data))
	if fields == -1 {
		return 0, true, nil
	}
	if int(fields) != len(types) {
		return 0, false, Errorf(stateBadCopy, "row field count is %d, expected %d", fields, len(types))
	}
	n = 2
	for i := range vals {
		if len(data) < n+4 {
			return 0, false, nil
		}
		size := int32(binary.BigEndian.Uint32(data[n:]))
		if n += 4; size == -1 {
			vals[i] = value.NullDatum
			continue
		}
		if size < 0 {
			return 0, false, Errorf(stateBadCopy, "COPY data are not in binary format")
		}
		if int64(len(data)-n) < int64(size) {
			return 0, false, nil
		}
		field, err := code.decodeBinary(types[i], data[n:n+int(size)])
		if err != nil {
			return 0, false, err
		}
		if vals[i], err = Parse(types[i], field, ""); err != nil {
			// Formatting the column's name takes longer than parsing a value.
			_, err = Parse(types[i], field, fmt.Sprintf("column %d of COPY", i+1))
			return 0, false, err
		}
		n += int(size)
	}
	return n, false, nil
}
