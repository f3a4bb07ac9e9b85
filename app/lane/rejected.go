package lane

import (
	"weir/app/tx"
)

// RejectedAt returns the height of the block that rejected the body of t, or 0 if there is no
// rejection record.
func RejectedAt(r Reader, t *tx.Tx) (uint64, error) {
	v, found, err := r.Probe(rejectedKey(t.Body))
	if err != nil || !found {
		return 0, err
	}
	old, err := decodeRecord(v)
	return old.height, err
}
