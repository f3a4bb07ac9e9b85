package write

import (
	"context"
	"fmt"
	"strings"
	"time"

	"weir/app/tx"
	"weir/client/api"
	"weir/client/lightclient"
	"weir/internal/backoff"
	"weir/light"
	"weir/node/pgwire"
	"weir/node/writepath"
)

const (
	// hedgeDelay is how long to wait for a node's response before sending the transaction to the next
	// node as well.
	hedgeDelay = 3 * time.Second
	// proofWait is how long to wait for the state that proves a node's response.
	proofWait = 10 * time.Second
	// rejectionStates is the number of successive states that are searched for a rejection that a node
	// has reported.
	rejectionStates = 3
)

// attempt holds one node's response to a transaction and the network's record of it.
type attempt struct {
	from    int // index of the node
	receipt *api.Receipt
	status  *light.TxStatus
	err     error
}

// deliver sends a transaction to one node after another until the network's records show its
// outcome. Resending is safe, because a transaction applies at most once. A *tx.Reject means that
// the rejection is recorded, or that the transaction can no longer apply.
func (s *Sender) deliver(ctx context.Context, b *body) (*light.TxStatus, error) {
	all, wait, sent := s.l.Nodes.All, backoff.New(), false
	for {
		attempts := make(chan attempt, len(all))
		asked, running, first := 0, 0, int(s.first.Load())
		next := func() {
			for asked < len(all) {
				at := (first + asked) % len(all)
				if asked++; all[at].Present() {
					running, sent = running+1, true
					go func() { attempts <- s.submitTo(ctx, b, at) }()
					return
				}
			}
		}
		next()
		var refused *api.Receipt
		for running > 0 {
			select {
			case a := <-attempts:
				running--
				if a.receipt != nil && a.receipt.Code != 0 {
					refused = a.receipt
				}
				if decided(a.status) {
					s.first.Store(int32(a.from))
					return s.resolve(ctx, b, a.status, a.receipt)
				}
				next()
			case <-time.After(hedgeDelay):
				next()
			case <-ctx.Done():
				return nil, writepath.OutcomeUnknown(b.signedTx(), "")
			}
		}
		if !sent {
			return nil, &pgwire.Error{
				SQLState: "58000", Message: lightclient.ErrNobody.Error(), Detail: "Nothing was changed.",
			}
		}
		f, err := light.TxStatusOf(ctx, s.l, b.Tx, 0)
		if err == nil && decided(f) {
			return s.resolve(ctx, b, f, refused)
		}
		if refused != nil && refused.Code != tx.CodePoolFull && refused.Code != tx.CodeWaitingFull {
			return nil, writepath.OutcomeUnknown(b.signedTx(), fmt.Sprintf(
				"No node accepted it (%s), but the network has not recorded a rejection. ",
				lightclient.Plain(refused.Message)))
		}
		if wait.Wait(ctx) != nil {
			return nil, writepath.OutcomeUnknown(b.signedTx(), "")
		}
	}
}

// submitTo submits the transaction to one node and checks its response against the network's
// records.
func (s *Sender) submitTo(ctx context.Context, b *body, at int) (a attempt) {
	a.from = at
	node := s.l.Nodes.All[at]
	a.err = s.l.Nodes.Try(ctx, node, func(ctx context.Context, n *lightclient.Node) (err error) {
		if a.receipt, err = n.Client.Submit(ctx, b.Raw); a.receipt != nil {
			return nil
		}
		return err
	})
	if a.receipt == nil {
		return a
	}
	ctx, cancel := context.WithTimeout(ctx, proofWait)
	defer cancel()
	from, more := a.receipt.Height, 1
	if a.receipt.Code != 0 {
		from, more = b.v.Height()+1, rejectionStates
	}
	for ; more > 0 && !decided(a.status); more-- {
		if a.status, a.err = light.TxStatusOf(ctx, s.l, b.Tx, from); a.err != nil {
			return a
		}
		from = a.status.AsOf + 1
	}
	if a.receipt.Code == 0 && a.status.Applied == 0 && !a.status.Forgotten {
		lie := &lightclient.InvalidResponse{
			About: "receipts", Height: a.receipt.Height, File: b.Raw,
			Why: fmt.Errorf("the network has no record of the transaction at height %d", a.status.AsOf),
		}
		a.err = s.l.Nodes.Try(ctx, node, func(context.Context, *lightclient.Node) error { return lie })
	}
	return a
}

// decided reports whether a transaction's status is final.
func decided(f *light.TxStatus) bool {
	return f != nil && (f.Applied > 0 || f.Rejected > 0 || f.Next != nil && permanent(f.Next))
}

// permanent reports whether a rejection by the next block implies rejection by every later block.
func permanent(rej *tx.Reject) bool {
	switch rej.Code {
	case tx.CodeExpired, tx.CodeSeqConflict, tx.CodeSeqOverlap, tx.CodeSeqTooOld,
		tx.CodePreviousMismatch, tx.CodeMixedResend:
		return true
	}
	return false
}

// resolve converts a final status into success or a rejection. The fact of a rejection is proven,
// but its reason is only the node's claim, unless the statements fail in the same way when they are
// executed locally.
func (s *Sender) resolve(ctx context.Context, b *body, f *light.TxStatus, reported *api.Receipt) (
	*light.TxStatus, error,
) {
	switch {
	case f.Applied > 0 && reported != nil:
		b.notices = reported.Notices
		return f, nil
	case f.Applied > 0:
		return f, nil
	case f.Forgotten: // signing it again could apply its rows twice
		return nil, writepath.OutcomeUnknown(b.signedTx(), "Its lane no longer has the receipt. ")
	case f.Rejected == 0:
		return nil, f.Next
	}
	s.journal.markEnded(b.entry)
	var why *tx.Reject
	if reported != nil && reported.Code != 0 {
		why = &tx.Reject{
			Code: reported.Code, SQLState: checkedSQLState(reported.SQLState),
			Message: lightclient.Plain(reported.Message),
			Hint:    lightclient.Plain(reported.Hint), Expected: reported.Expected,
		}
	}
	if why != nil && why.Code != tx.CodeSQL && why.Code != tx.CodeAlreadyRejected {
		return nil, why
	}
	err := s.rerun(ctx, b.Tx, f.Rejected)
	if rej := tx.AsReject(err); rej != nil && (why == nil || why.Code == tx.CodeAlreadyRejected ||
		why.SQLState == rej.SQLState) {
		return nil, rej
	}
	if why == nil {
		why = tx.Rejectf(tx.CodeAlreadyRejected, "block %d rejected the transaction", f.Rejected)
	}
	return nil, why
}

// checkedSQLState returns the SQLSTATE that a node sent, or 58000 if it is malformed.
func checkedSQLState(reported string) string {
	if len(reported) != 5 || strings.Trim(reported, "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ") != "" {
		return "58000"
	}
	return reported
}
