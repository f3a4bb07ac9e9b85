package vectorized

import (
	"encoding/binary"

	"weir/stream/operator"
)

// word returns the first n bytes of b, where n < 8, in the low bytes of a word. It reads a whole
// word if it can, since a loop over n bytes mispredicts its end.
func word(b []byte, n int) (x uint64) {
	if len(b) >= 8 {
		return binary.LittleEndian.Uint64(b) & (1<<(8*n&63) - 1)
	}
	for i, c := range b[:n] {
		x |= uint64(c) << (8 * i)
	}
	return x
}

// shortKeys is a direct-mapped cache in front of a keyTable with few keys, such as flags and codes.
// A key of short texts is packed into one word, which saves hashing and comparing each column.
type shortKeys struct {
	entries [1 << shortKeyBits]struct {
		word uint64
		id   int32 // plus 1
	}
	words []uint64
}

const (
	shortKeyBits = 10
	// maxShortKeys is the size of a table above which collisions make the cache useless.
	maxShortKeys = 32
)

// pack sets s.words to the packed keys, or returns false if one is too long, NULL or not text. Each
// column has an equal share of the word, in which its length follows its bytes.
func (s *shortKeys) pack(k *keyBuffer) bool {
	share := 8 / len(k.cols)
	s.words = operator.Resize(s.words, k.n)
	words := s.words
	clear(words)
	for _, col := range k.cols {
		offs, data := col.vec.Offs, col.vec.Bytes
		if offs == nil || col.vec.Nulls != nil {
			return false
		}
		for i, at := range col.rows(k.n)[:len(words)] {
			n := int(offs[at+1] - offs[at])
			if n >= share {
				return false
			}
			words[i] = words[i]<<(8*share&63) | word(data[offs[at]:], n)<<8 | uint64(n)
		}
	}
	return true
}

func shortSlot(word uint64) uint64 { return word * golden >> (64 - shortKeyBits) }

// find sets ids to the numbers of the packed keys, and reports whether all are cached.
func (s *shortKeys) find(ids []int32) bool {
	for i, w := range s.words[:len(ids)] {
		e := &s.entries[shortSlot(w)]
		if e.word != w || e.id == 0 {
			return false
		}
		ids[i] = e.id - 1
	}
	return true
}

// add caches the numbers of the packed keys.
func (s *shortKeys) add(ids []int32) {
	for i, w := range s.words[:len(ids)] {
		e := &s.entries[shortSlot(w)]
		e.word, e.id = w, ids[i]+1
	}
}
