package format

import (
	"encoding/binary"

	"weir/stream/value"
)

// appendRecords appends the binary form of a record[], given an array of the records' text forms.
func appendRecords(dst []byte, row value.Type, d value.Datum) []byte {
	elems := value.ArrayElems(d)
	if len(elems) == 0 {
		return appendArrayOf(dst, nil, OID(row), 1)
	}
	for _, word := range []uint32{1, 0, OID(row), uint32(len(elems)), 1} { // one dimension, no NULLs
		dst = binary.BigEndian.AppendUint32(dst, word)
	}
	for _, e := range elems {
		at := len(dst)
		dst = appendRecord(append(dst, 0, 0, 0, 0), row, parseRecord(row, e.S))
		binary.BigEndian.PutUint32(dst[at:], uint32(len(dst)-at-4))
	}
	return dst
}

// parseRecord reads the text form that Weir has written for a record of type row.
func parseRecord(row value.Type, text string) value.Datum {
	var fields []value.Datum
	at := 1
	for f := range row.EachField() {
		var field []byte
		start := at
		for quoted := false; at < len(text)-1 && (quoted || text[at] != ','); at++ {
			switch c := text[at]; {
			case c == '\\', c == '"' && quoted && text[at+1] == '"':
				at++
				field = append(field, text[at])
			case c == '"':
				quoted = !quoted
			default:
				field = append(field, c)
			}
		}
		d := value.NullDatum
		if at > start {
			d, _ = value.Parse(string(field), f.Type)
		}
		fields, at = append(fields, d), at+1
	}
	return value.NewRecord(fields)
}
