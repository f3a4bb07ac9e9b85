package light

import (
	"context"

	"weir/app/lane"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/node/session"
)

// FORMER PACKAGE fate reads what a network has recorded of a transaction: that it applied, that it
// was rejected, or why it still may not apply.
//
//	a transaction, a height ──> lanes, nonces, rejected bodies ── proven ──> Fate
//
// It goes by the records under the app hash alone, and by no word of a node. It sends nothing.

// txStatusState is a state that has the records of transactions.
type txStatusState interface {
	session.State
	Lanes(ctx context.Context) lane.Reader
}

// Fate is what the network has recorded of a transaction.
type Fate struct {
	AsOf     int64          // the verified height as of which this is so
	Applied  int64          // the height of the block that applied it; 0: none did
	Receipts []lane.Receipt // of its batches, if it applied
	Rejected int64          // the height of the block that rejected it for good; 0: none did
	Next     *tx.Reject     // why the next block would not apply it; nil: it may
}

// TxStatusOf reads what became of a transaction by a height.
func TxStatusOf(ctx context.Context, n session.Node, t *tx.Tx, height int64) (*Fate, error) {
	found, err := n.Newest(ctx, height)
	if err != nil {
		return nil, err
	}
	last := int64(t.Header.GetValidUntil())
	if over := found.Height() > last; over && t.Laneless { // the record of a nonce goes then
		if found, err = n.At(ctx, last); err != nil {
			return nil, err
		}
	}
	s, ok := found.(txStatusState)
	invariant.Check(ok, "a state without records of transactions cannot tell their fate")
	f, r := &Fate{AsOf: s.Height()}, s.Lanes(ctx)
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
	return f, err
}
