package lane

import (
	"encoding/binary"

	"weir/app/tx"
)

// Applied is what a state entry records about an applied transaction.
type Applied struct {
	Height   uint64 // of its block
	Relation uint32 // the lane's relation; 0 for a nonce record
}

// AppliedKeys returns the key range in which every applied transaction leaves entries: a receipt
// for each of its lanes, and a nonce record if it has an operation without a lane.
func AppliedKeys() (lo, hi []byte) { return []byte{kindReceipt}, []byte{kindNonce + 1} }

// ReadApplied decodes an entry in the range of AppliedKeys.
func ReadApplied(key, value []byte) (Applied, error) {
	if len(key) > 0 && key[0] == kindNonce {
		r, err := decodeRecord(value)
		return Applied{Height: r.height}, err
	}
	const suffix = 4 + 8 + 1 // relation, first sequence number, has-rows flag
	if len(key) < suffix {
		return Applied{}, errCodec
	}
	r, err := DecodeReceipt(0, value)
	return Applied{r.Height, binary.BigEndian.Uint32(key[len(key)-suffix:])}, err
}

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
