package vectorized

import (
	"bytes"
	"encoding/binary"
	"math/bits"

	"weir/stream/operator"
	"weir/stream/row"
	"weir/stream/value"
)

// keyBuffer holds the key columns of a chunk in a form in which equal keys are identical, and the
// buffers for looking them up. Each column is either integers or bytes.
type keyBuffer struct {
	n       int
	cols    []column
	encoded []*value.Vec
	hashes  []uint64
	ids     []int32
	fresh   []int32 // after keyTable.insert, the row of each new key
	unequal []int32
	at      []int32
	ints    []int64
}

// verbatim reports whether values of a type are equal only if their integers or bytes are.
func verbatim(t value.Type) bool {
	class := t.Kind.Class()
	return class == value.ClassInt || class == value.ClassBytes && t.Kind < value.JSONB
}

func (k *keyBuffer) load(c *chunk, keys []int) {
	k.n, k.cols = c.n, k.cols[:0]
	k.encoded = operator.Resize(k.encoded, len(keys))
	for j, key := range keys {
		col := c.cols[key]
		if !verbatim(col.vec.Type) {
			col = column{vec: encodeKeys(col, c.n, &k.encoded[j])}
		}
		k.cols = append(k.cols, col)
	}
}

// encodeKeys returns the key encodings of a column's values, reusing buf.
func encodeKeys(col column, n int, buf **value.Vec) *value.Vec {
	if *buf == nil {
		*buf = value.NewVec(value.Of(value.Bytea), n)
	}
	out := *buf
	empty(out)
	for _, i := range col.rows(n) {
		if col.vec.IsNull(int(i)) {
			out.AppendNull()
			continue
		}
		out.Bytes = row.AppendKeyColumn(out.Bytes, col.vec, int(i))
		out.EndBytes()
	}
	return out
}

// hash returns the hash of each key. A NULL hashes as the zero in its slot.
func (k *keyBuffer) hash(seed uint64) []uint64 {
	k.hashes = operator.Resize(k.hashes, k.n)
	hashes := k.hashes
	for i := range hashes {
		hashes[i] = seed
	}
	for _, col := range k.cols {
		if v := col.vec; v.Offs != nil {
			for i, at := range col.rows(k.n) {
				if from, n := v.Offs[at], int(v.Offs[at+1]-v.Offs[at]); n < 8 {
					hashes[i] = mix(hashes[i] ^ word(v.Bytes[from:], n)<<8 ^ uint64(n))
				} else {
					hashes[i] = hashBytes(hashes[i], v.Bytes[from:][:n])
				}
			}
			continue
		}
		for i, x := range col.ints(&k.ints)[:len(hashes)] {
			hashes[i] = mix(hashes[i] ^ uint64(x))
		}
	}
	return hashes
}

// hashBytes folds at least 8 bytes into h. It reads the tail as an overlapping word.
func hashBytes(h uint64, b []byte) uint64 {
	n := len(b)
	h = fold(h + uint64(n))
	for at := 0; at < n-8; at += 8 {
		h = fold(h ^ binary.LittleEndian.Uint64(b[at:]))
	}
	return mix(h ^ binary.LittleEndian.Uint64(b[n-8:]))
}

// golden is the multiplier of Fibonacci hashing.
const golden = 0x9E3779B97F4A7C15

// fold multiplies, and folds the 128-bit product.
func fold(x uint64) uint64 {
	hi, lo := bits.Mul64(x^golden, 0xC2B2AE3D27D4EB4F)
	return hi ^ lo
}

// mix is a hash of x of which both the high and the low bits can be used.
func mix(x uint64) uint64 {
	h := fold(x) * golden
	return h ^ h>>32
}

// compare appends to k.unequal the rows whose column j differs from the stored key that k.ids
// names.
func (k *keyBuffer) compare(j int, stored *value.Vec) {
	v, ids := k.cols[j].vec, k.ids
	switch rows := k.cols[j].rows(k.n)[:len(ids)]; {
	case v.Nulls != nil || stored.Nulls != nil:
		for i, id := range ids {
			if id != absent && !v.Identical(int(rows[i]), stored, int(id)) {
				k.unequal = append(k.unequal, int32(i))
			}
		}
	case v.Offs == nil:
		for i, id := range ids {
			if id != absent && v.Ints[rows[i]] != stored.Ints[id] {
				k.unequal = append(k.unequal, int32(i))
			}
		}
	default:
		for i, id := range ids {
			if id == absent {
				continue
			}
			at := rows[i]
			a, b := v.Bytes[v.Offs[at]:v.Offs[at+1]], stored.Bytes[stored.Offs[id]:stored.Offs[id+1]]
			if !bytes.Equal(a, b) {
				k.unequal = append(k.unequal, int32(i))
			}
		}
	}
}

// equals reports whether the key of row i is the stored key id. NULL equals NULL.
func (k *keyBuffer) equals(i int, stored []*value.Vec, id int32) bool {
	for j, col := range k.cols {
		if !col.vec.Identical(col.row(i), stored[j], int(id)) {
			return false
		}
	}
	return true
}
