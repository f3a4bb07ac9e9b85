package state

import "bytes"

// The longest entry that a checkpoint holds, in bytes. Longer ones may come and go within a block.
const (
	MaxKey   = 65_550
	MaxValue = 1 << 20
)

// noteLong remembers the key of a write that is too long.
func (r *Runs) noteLong(key, value []byte) {
	if len(key) > MaxKey || len(value) > MaxValue {
		r.long = append(r.long, bytes.Clone(key))
	}
}

// TooLong reports whether an entry is longer than a checkpoint holds. It looks at what was written
// since its last call.
func (r *Runs) TooLong() (found bool) {
	for _, key := range r.long {
		r.accepted.ProbeSorted([][]byte{key}, func(_ int, value []byte) {
			found = found || value != nil && (len(key) > MaxKey || len(value) > MaxValue)
		})
	}
	r.long = nil
	return found
}
