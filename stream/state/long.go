package state

import "bytes"

// Limits in bytes on the entries that a checkpoint can hold. Longer entries may exist temporarily
// within a block.
const (
	// MaxLongKey allows for the widest row of a view plus its sort columns, including escape bytes.
	MaxLongKey = 2 << 20
	// MaxKey is the key limit in protocol versions 1 and 2.
	MaxKey   = 65_550
	MaxValue = 1 << 20
)

// noteLong records the key of a write that may exceed the limits.
func (r *Runs) noteLong(key, value []byte) {
	if len(key) > MaxKey || len(value) > MaxValue {
		r.long = append(r.long, bytes.Clone(key))
	}
}

// TooLong reports whether any entry is too long for a checkpoint. maxKey is MaxKey or MaxLongKey.
// It examines only the entries written since its previous call.
func (r *Runs) TooLong(maxKey int) (found bool) {
	for _, key := range r.long {
		r.accepted.ProbeSorted([][]byte{key}, func(_ int, value []byte) {
			found = found || value != nil && (len(key) > maxKey || len(value) > MaxValue)
		})
	}
	r.long = nil
	return found
}
