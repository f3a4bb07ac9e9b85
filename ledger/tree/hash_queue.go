package tree

import (
	"crypto/sha256"

	"weir/ledger/multisha"
	"weir/ledger/proof"
)

// Lengths of the messages that proof.LeafHash and proof.InnerHash hash.
const (
	leafPreimage  = 3 + 2*sha256.Size
	innerPreimage = 1 + 2*sha256.Size
)

// queue holds preimages until there is one for each lane.
type queue struct {
	buffers   [multisha.Lanes][leafPreimage]byte
	preimages [multisha.Lanes][]byte // slices of buffers, with the constant bytes set
	to        [multisha.Lanes]*proof.Hash
	sums      [multisha.Lanes]proof.Hash
	n         int
}

// flush stores the hashes of all queued preimages.
func (q *queue) flush() {
	multisha.Sum(q.sums[:], q.preimages[:q.n])
	for i, to := range q.to[:q.n] {
		sum := q.sums[i]
		*to = sum
	}
	q.n = 0
}

// put writes a hash into preimage i. Taking it by value avoids a call of memmove.
func (q *queue) put(i, at int, h proof.Hash) { *(*proof.Hash)(q.buffers[i][at:]) = h }

// innerQueue computes proof.InnerHash in batches.
type innerQueue struct{ queue }

// add sets *to by the next flush.
func (q *innerQueue) add(to, left, right *proof.Hash) {
	q.put(q.n, 1, *left)
	q.put(q.n, 1+sha256.Size, *right)
	q.to[q.n] = to
	if q.n++; q.n == multisha.Lanes {
		q.flush()
	}
}

// leafQueue computes proof.LeafHash in batches.
type leafQueue struct {
	queue
	keys, values [multisha.Lanes][]byte
}

// add sets *to by the next flush.
func (q *leafQueue) add(to *proof.Hash, key, value []byte) {
	q.to[q.n], q.keys[q.n], q.values[q.n] = to, key, value
	if q.n++; q.n == multisha.Lanes {
		q.flush()
	}
}

func (q *leafQueue) flush() {
	multisha.Sum(q.sums[:], q.keys[:q.n])
	for i := range q.n {
		q.put(i, 2, q.sums[i])
	}
	multisha.Sum(q.sums[:], q.values[:q.n])
	for i := range q.n {
		q.put(i, 3+sha256.Size, q.sums[i])
	}
	q.queue.flush()
}
