package state

import "bytes"

// Limits in bytes on the entries that a checkpoint can hold. Longer entries may exist temporarily
// within a block.
const (
	// MaxLongKey allows for the widest row of a view, including escape bytes, plus its sort columns.
	MaxLongKey = 4 << 20
	// MaxLongValue allows for two such rows.
	MaxLongValue = 3 << 20
	// MaxKey and MaxValue are the limits in protocol versions 1 and 2.
	MaxKey   = 65_550
	MaxValue = 1 << 20
)

// noteLong records the key of a write that may exceed the limits.
func (r *Runs) noteLong(key, value []byte) {
	if len(key) > MaxKey || len(value) > MaxValue {
		r.long = append(r.long, bytes.Clone(key))
	}
}

// TooLong reports whether any entry is too long for a checkpoint. long selects the larger limits.
// It examines only the entries written since its previous call, whether or not they are accepted.
func (r *Runs) TooLong(long bool) (found bool) {
	maxKey, maxValue := MaxKey, MaxValue
	if long {
		maxKey, maxValue = MaxLongKey, MaxLongValue
	}
	for _, key := range r.long {
		r.cur.ProbeSorted([][]byte{key}, func(_ int, value []byte) {
			found = found || value != nil && (len(key) > maxKey || len(value) > maxValue)
		})
	}
	r.long = nil
	return found
}
