package state

import "bytes"

// The longest entry that a checkpoint holds, in bytes. Longer ones may come and go within a block.
const (
	// MaxLongKey has room for the widest row of a view and the columns that order it, with escapes.
	MaxLongKey = 2 << 20
	// MaxKey is the limit of protocol versions 1 and 2.
	MaxKey   = 65_550
	MaxValue = 1 << 20
)

// noteLong remembers the key of a write that may be too long.
func (r *Runs) noteLong(key, value []byte) {
	if len(key) > MaxKey || len(value) > MaxValue {
		r.long = append(r.long, bytes.Clone(key))
	}
}

// TooLong reports whether an entry is longer than a checkpoint holds; maxKey is MaxKey or
// MaxLongKey. It looks at what was written since its last call.
func (r *Runs) TooLong(maxKey int) (found bool) {
	for _, key := range r.long {
		r.accepted.ProbeSorted([][]byte{key}, func(_ int, value []byte) {
			found = found || value != nil && (len(key) > maxKey || len(value) > MaxValue)
		})
	}
	r.long = nil
	return found
}
