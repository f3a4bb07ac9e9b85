package headertree

import (
	"encoding/binary"
	"errors"
	"math/bits"

	"weir/internal/invariant"
	"weir/ledger/proof"
)

// Hash is a SHA-256 hash.
type Hash = proof.Hash

// MaxPath is the maximum number of hashes in a path.
const MaxPath = 63

// Tree is a Merkle mountain range over the headers from height First on. The zero value is empty.
type Tree struct {
	First uint64 // height of the first header
	Size  uint64 // number of headers
	Peaks []Hash // roots of the complete subtrees, largest and oldest first
}

var errForm = errors.New("the peaks over the hashes of headers have the wrong form")

// Add appends the header at height, which must follow the last one.
func (t *Tree) Add(height uint64, header Hash) {
	if t.Size == 0 {
		t.First = height
	}
	invariant.Check(height == t.First+t.Size, "header %d does not follow the last one", height)
	h := proof.LogLeafHash(header[:])
	for n := t.Size; n&1 == 1; n >>= 1 { // merge subtrees of equal size
		last := len(t.Peaks) - 1
		h = proof.InnerHash(&t.Peaks[last], &h)
		t.Peaks = t.Peaks[:last]
	}
	t.Peaks = append(t.Peaks, h)
	t.Size++
}

// Has reports whether the tree covers the given height.
func (t *Tree) Has(height uint64) bool { return height >= t.First && height-t.First < t.Size }

// Append appends the encoding of t to dst: First, Size and the peaks.
func (t *Tree) Append(dst []byte) []byte {
	dst = binary.BigEndian.AppendUint64(dst, t.First)
	dst = binary.BigEndian.AppendUint64(dst, t.Size)
	for i := range t.Peaks {
		dst = append(dst, t.Peaks[i][:]...)
	}
	return dst
}

// Decode decodes the result of Append.
func Decode(b []byte) (*Tree, error) {
	if len(b) < 16 {
		return nil, errForm
	}
	t := &Tree{First: binary.BigEndian.Uint64(b), Size: binary.BigEndian.Uint64(b[8:])}
	b = b[16:]
	if t.Size == 0 || t.First == 0 || t.First > 1<<63 || t.Size > 1<<63 ||
		len(b) != bits.OnesCount64(t.Size)*len(Hash{}) {
		return nil, errForm
	}
	for ; len(b) > 0; b = b[len(Hash{}):] {
		t.Peaks = append(t.Peaks, Hash(b))
	}
	return t, nil
}

// peak locates the header at height. It returns the index of its subtree in Peaks, the subtree's
// level, which is the path length, and the header's index in the tree.
func (t *Tree) peak(height uint64) (peak, level int, at uint64) {
	at = height - t.First
	var begin uint64
	for rest := t.Size; ; peak++ {
		level = bits.Len64(rest) - 1
		if at-begin < 1<<level {
			return peak, level, at
		}
		begin += 1 << level
		rest -= 1 << level
	}
}

// Contains reports whether path proves that the tree contains header at height.
func (t *Tree) Contains(height uint64, header Hash, path []Hash) bool {
	if !t.Has(height) {
		return false
	}
	peak, level, at := t.peak(height)
	if len(path) != level {
		return false
	}
	h := proof.LogLeafHash(header[:])
	for i := range path {
		if at>>i&1 == 1 {
			h = proof.InnerHash(&path[i], &h)
		} else {
			h = proof.InnerHash(&h, &path[i])
		}
	}
	return h == t.Peaks[peak]
}

// Path returns the Merkle path of a header in the tree. node must return the root of the complete
// subtree over the 2^level headers that start at index * 2^level, counting the tree's first header
// as 0.
func (t *Tree) Path(height uint64, node func(level int, index uint64) (Hash, error)) (
	[]Hash, error,
) {
	_, level, at := t.peak(height)
	path := make([]Hash, level)
	for i := range path {
		var err error
		if path[i], err = node(i, at>>i^1); err != nil {
			return nil, err
		}
	}
	return path, nil
}

// Leaf returns the root of a subtree with one header.
func Leaf(header Hash) Hash { return proof.LogLeafHash(header[:]) }

// Join returns the root over two subtrees of equal size.
func Join(left, right Hash) Hash { return proof.InnerHash(&left, &right) }
