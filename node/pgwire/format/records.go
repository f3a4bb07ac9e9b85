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
		d, _ := value.ParseRecord(e.S, row) // Weir has written it
		dst = appendRecord(append(dst, 0, 0, 0, 0), row, d)
		binary.BigEndian.PutUint32(dst[at:], uint32(len(dst)-at-4))
	}
	return dst
}
