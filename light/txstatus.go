package light

import (
	"context"

	"weir/app/lane"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/node/session"
)

// txStatusState is a state that provides the network's records of transactions.
type txStatusState interface {
	session.State
	Lanes(ctx context.Context) lane.Reader
}

// TxStatus is the status of a transaction according to the replicated state: applied, rejected or
// still pending.
type TxStatus struct {
	AsOf     int64          // the verified height at which the status was read
	Applied  int64          // the height of the block that applied it, or 0
	Receipts []lane.Receipt // for its batches, if it was applied
	Rejected int64          // the height of the block that rejected it permanently, or 0
	Next     *tx.Reject     // why the next block would reject it; nil if it may still apply
	// Forgotten is set if its receipts would have been pruned, so it may have been applied.
	Forgotten bool
}

// TxStatusOf returns the status of a transaction as of height or later. It relies only on the
// proven records of lanes, nonces and rejections, never on a node's claim, and submits nothing.
func TxStatusOf(ctx context.Context, n session.Node, t *tx.Tx, height int64) (*TxStatus, error) {
	found, err := n.Newest(ctx, height)
	if err != nil {
		return nil, err
	}
	last := int64(t.Header.GetValidUntil())
	if expired := found.Height() > last; expired && t.Laneless {
		// a nonce's record is deleted on expiry
		if found, err = n.At(ctx, last); err != nil {
			return nil, err
		}
	}
	s, ok := found.(txStatusState)
	invariant.Check(ok, "the state has no transaction records")
	f, r := &TxStatus{AsOf: s.Height()}, s.Lanes(ctx)
	o, err := lane.JudgeBody(r, t, uint64(s.Height()), s.TxLimits())
	if f.Next = tx.AsReject(err); err != nil && f.Next == nil {
		return nil, err
	}
	if o.Resend {
		f.Applied, f.Receipts = int64(o.Height), o.Receipts
		return f, nil
	}
	rejected, err := lane.RejectedAt(r, t)
	f.Rejected = int64(rejected)
	if f.Next == nil && s.Height() >= last {
		f.Next = tx.Rejectf(tx.CodeExpired, "the transaction was valid until block %d", last)
	}
	if err == nil && rejected == 0 && !t.Laneless {
		f.Forgotten, err = olderThanReceipts(r, t)
	}
	return f, err
}

// olderThanReceipts reports whether any lane of t has pruned the receipt at its position.
func olderThanReceipts(r lane.Reader, t *tx.Tx) (bool, error) {
	for i := range t.Batches {
		_, err := lane.Judge(r, &t.Batches[i])
		if rej := tx.AsReject(err); rej == nil && err != nil {
			return false, err
		} else if rej != nil && rej.Code == tx.CodeSeqTooOld {
			return true, nil
		}
	}
	return false, nil
}
