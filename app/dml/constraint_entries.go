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

// maxEntryBytes is the maximum encoded length of the columns in an entry's key. Longer ones are
// hashed.
const maxEntryBytes = 1 << 10

// hashTag follows row.KeyTag in the keys of hashed columns. No encoded value starts with it.
const hashTag = 0x01

// entryKey returns the key of the constraint entry for vals.
func entryKey(vals []value.Datum) []byte {
	key := row.AppendKeyDatums(nil, vals)
	if len(key) <= maxEntryBytes {
		return key
	}
	sum := sha256.Sum256(key)
	return append([]byte{row.KeyTag, hashTag}, sum[:]...)
}

// pick returns the given columns of a row, and how many of them are NULL.
func pick(vals []value.Datum, columns []int) (out []value.Datum, nulls int) {
	out = make([]value.Datum, len(columns))
	for i, c := range columns {
		if out[i] = vals[c]; out[i].IsNull() {
			nulls++
		}
	}
	return out, nulls
}

// holders decodes the row keys in a UNIQUE entry.
func holders(entry []byte) (keys [][]byte) {
	for len(entry) > 0 {
		n, size := binary.Uvarint(entry)
		invariant.Check(size > 0 && n <= uint64(len(entry)-size), "an entry of UNIQUE is broken")
		keys = append(keys, entry[size:size+int(n)])
		entry = entry[size+int(n):]
	}
	return keys
}

// entryWork returns the work of rewriting a UNIQUE entry. Until a deferred constraint is checked,
// the entry lists all duplicate rows, and every version of it stays in memory.
func entryWork(entry []byte) int64 { return 1 + int64(len(entry)>>10) }

// withHolder returns a UNIQUE entry with a row key added.
func withHolder(entry, key []byte) []byte {
	out := make([]byte, 0, len(entry)+len(key)+2)
	out = binary.AppendUvarint(append(out, entry...), uint64(len(key)))
	return append(out, key...)
}

// withoutHolder returns a UNIQUE entry with a row key removed, or nil if none is left.
func withoutHolder(entry, key []byte) []byte {
	var out []byte
	for _, k := range holders(entry) {
		if !bytes.Equal(k, key) {
			out = append(binary.AppendUvarint(out, uint64(len(k))), k...)
		}
	}
	return out
}

// coerceInts converts integers to the kinds of the given types, so that equal numbers encode to
// equal keys. ok is false if a value is out of range and thus cannot match any row.
func coerceInts(vals []value.Datum, types []value.Type) (out []value.Datum, ok bool) {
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
