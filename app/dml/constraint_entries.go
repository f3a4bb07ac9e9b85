package dml

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"weir/internal/invariant"
	"weir/stream/row"
	"weir/stream/value"
)

// maxEntryBytes is the length of the columns in the key of an entry. Longer ones are hashed.
const maxEntryBytes = 1 << 10

// hashTag opens, behind row.KeyTag, keys of hashed columns: no value begins with it.
const hashTag = 0x01

// entryKey is the key of an entry for values.
func entryKey(vals []value.Datum) []byte {
	key := row.AppendKeyDatums(nil, vals)
	if len(key) <= maxEntryBytes {
		return key
	}
	sum := sha256.Sum256(key)
	return append([]byte{row.KeyTag, hashTag}, sum[:]...)
}

// pick returns some columns of a row, and how many of them are NULL.
func pick(vals []value.Datum, columns []int) (out []value.Datum, nulls int) {
	out = make([]value.Datum, len(columns))
	for i, c := range columns {
		if out[i] = vals[c]; out[i].IsNull() {
			nulls++
		}
	}
	return out, nulls
}

// holders reads the keys of rows in an entry of UNIQUE.
func holders(entry []byte) (keys [][]byte) {
	for len(entry) > 0 {
		n, size := binary.Uvarint(entry)
		invariant.Check(size > 0 && n <= uint64(len(entry)-size), "an entry of UNIQUE is broken")
		keys = append(keys, entry[size:size+int(n)])
		entry = entry[size+int(n):]
	}
	return keys
}

// entryWork is what it costs to write an entry of UNIQUE anew. Until a deferred constraint is
// judged the entry lists all rows that are equal, and each of its versions stays in memory.
func entryWork(entry []byte) int64 { return 1 + int64(len(entry)>>10) }

// withHolder adds the key of a row.
func withHolder(entry, key []byte) []byte {
	out := make([]byte, 0, len(entry)+len(key)+2)
	out = binary.AppendUvarint(append(out, entry...), uint64(len(key)))
	return append(out, key...)
}

// withoutHolder takes the key of a row away; nil: it was the last one.
func withoutHolder(entry, key []byte) []byte {
	var out []byte
	for _, k := range holders(entry) {
		if !bytes.Equal(k, key) {
			out = append(binary.AppendUvarint(out, uint64(len(k))), k...)
		}
	}
	return out
}

// as gives values the kinds of other columns, so that equal numbers are equal keys. ok is false if
// one of them does not fit, and so equals nothing there.
func as(vals []value.Datum, types []value.Type) (out []value.Datum, ok bool) {
	out = slices.Clone(vals)
	for i, t := range types {
		d := &out[i]
		if d.IsNull() || d.Kind == t.Kind || d.Kind.Class() != value.ClassInt {
			continue
		}
		switch t.Kind {
		case value.Int2:
			ok = d.I == int64(int16(d.I))
		case value.Int4:
			ok = d.I == int64(int32(d.I))
		default:
			ok = true
		}
		if !ok {
			return nil, false
		}
		d.Kind = t.Kind
	}
	return out, true
}
