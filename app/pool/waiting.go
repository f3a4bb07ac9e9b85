package pool

import (
	"slices"

	"weir/app/tx"
)

// usage is how much of the waiting room something takes.
type usage struct{ count, bytes int }

// waiting is the waiting room of the node of entry, in order of arrival.
type waiting struct {
	limits  Limits
	order   []*tx.Tx
	bytes   int
	lanes   map[tx.Lane]usage
	signers map[[tx.KeySize]byte]usage
}

func newWaiting(lim Limits) waiting {
	return waiting{
		limits: lim, lanes: map[tx.Lane]usage{}, signers: map[[tx.KeySize]byte]usage{},
	}
}

// add lets t wait, or returns WAITING_FULL.
func (w *waiting) add(t *tx.Tx) error {
	if slices.ContainsFunc(w.order, func(o *tx.Tx) bool { return o.Hash == t.Hash }) {
		return nil
	}
	n, signer := t.Memory(), w.signers[t.Signer()]
	if len(w.order) >= w.limits.WaitingCount || signer.count >= w.limits.WaitingCountPerSigner {
		return tx.Rejectf(tx.CodeWaitingFull, "at most %d transactions, and %d of one signer, can wait "+
			"for missing batches before them", w.limits.WaitingCount, w.limits.WaitingCountPerSigner)
	}
	full := w.bytes+n > w.limits.WaitingBytes || signer.bytes+n > w.limits.WaitingPerSigner
	for i := range t.Batches {
		u := w.lanes[t.Batches[i].Lane]
		full = full || u.count >= w.limits.WaitingPerLane ||
			u.bytes+n > w.limits.WaitingBytesPerLane
	}
	if full {
		return tx.Rejectf(tx.CodeWaitingFull,
			"too many batches are waiting for missing batches before them")
	}
	w.order = append(w.order, t)
	w.count(t, 1)
	return nil
}

// removeIf calls drop for each transaction in order, and removes those for which it is true.
func (w *waiting) removeIf(drop func(*tx.Tx) bool) {
	w.order = slices.DeleteFunc(w.order, func(t *tx.Tx) bool {
		if !drop(t) {
			return false
		}
		w.count(t, -1)
		return true
	})
}

func (w *waiting) count(t *tx.Tx, sign int) {
	n := sign * t.Memory()
	w.bytes += n
	add(w.signers, t.Signer(), sign, n)
	for i := range t.Batches {
		add(w.lanes, t.Batches[i].Lane, sign, n)
	}
}

func add[K comparable](m map[K]usage, k K, count, bytes int) {
	u := m[k]
	u.count, u.bytes = u.count+count, u.bytes+bytes
	if u == (usage{}) {
		delete(m, k)
	} else {
		m[k] = u
	}
}
