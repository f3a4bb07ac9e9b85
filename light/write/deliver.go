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
	// silence is how long a node may say nothing before the next one gets the transaction too.
	silence = 3 * time.Second
	// proofWait is how long the state may take to come that proves what a node has said.
	proofWait = 10 * time.Second
	// looks is in how many states a rejection is looked for that a node tells of.
	looks = 3
)

// answer is what a node has said of a transaction, and what the network has recorded of it.
type answer struct {
	from int // the node
	said *api.Receipt
	fate *light.TxStatus
	err  error
}

// deliver hands a body to one node after the other, until the network's records say what became of
// it. The same bytes apply once, whoever gets them. A *tx.Reject is a refusal that is recorded, or
// says that the body can no longer apply.
func (s *Sender) deliver(ctx context.Context, b *body) (*light.TxStatus, error) {
	all, wait, sent := s.l.Nodes.All, backoff.New(), false
	for {
		answers := make(chan answer, len(all))
		asked, running, first := 0, 0, int(s.first.Load())
		next := func() {
			for asked < len(all) {
				at := (first + asked) % len(all)
				if asked++; all[at].Present() {
					running, sent = running+1, true
					go func() { answers <- s.ask(ctx, b, at) }()
					return
				}
			}
		}
		next()
		var refused *api.Receipt
		for running > 0 {
			select {
			case a := <-answers:
				running--
				if a.said != nil && a.said.Code != 0 {
					refused = a.said
				}
				if decided(a.fate) {
					s.first.Store(int32(a.from))
					return s.verdict(ctx, b, a.fate, a.said)
				}
				next()
			case <-time.After(silence):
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
			return s.verdict(ctx, b, f, refused)
		}
		if refused != nil && refused.Code != tx.CodePoolFull && refused.Code != tx.CodeWaitingFull {
			return nil, writepath.OutcomeUnknown(b.signedTx(), fmt.Sprintf(
				"No node took it (%s), but the network has not recorded a rejection. ",
				lightclient.Plain(refused.Message)))
		}
		if wait.Wait(ctx) != nil {
			return nil, writepath.OutcomeUnknown(b.signedTx(), "")
		}
	}
}

// ask lets one node take the body, and looks for the record of what it says.
func (s *Sender) ask(ctx context.Context, b *body, at int) (a answer) {
	a.from = at
	node := s.l.Nodes.All[at]
	a.err = s.l.Nodes.Try(ctx, node, func(ctx context.Context, n *lightclient.Node) (err error) {
		if a.said, err = n.Client.Submit(ctx, b.Raw); a.said != nil {
			return nil
		}
		return err
	})
	if a.said == nil {
		return a
	}
	ctx, cancel := context.WithTimeout(ctx, proofWait)
	defer cancel()
	from, more := a.said.Height, 1
	if a.said.Code != 0 {
		from, more = b.v.Height()+1, looks
	}
	for ; more > 0 && !decided(a.fate); more-- {
		if a.fate, a.err = light.TxStatusOf(ctx, s.l, b.Tx, from); a.err != nil {
			return a
		}
		from = a.fate.AsOf + 1
	}
	if a.said.Code == 0 && a.fate.Applied == 0 {
		lie := &lightclient.Lie{
			About: "receipts", Height: a.said.Height, File: b.Raw,
			Why: fmt.Errorf("the network has no record of the transaction at height %d", a.fate.AsOf),
		}
		a.err = s.l.Nodes.Try(ctx, node, func(context.Context, *lightclient.Node) error { return lie })
	}
	return a
}

// decided reports whether the records say for good what became of a transaction.
func decided(f *light.TxStatus) bool {
	return f != nil && (f.Applied > 0 || f.Rejected > 0 || f.Next != nil && lost(f.Next))
}

// lost reports whether a refusal by the next block is one by every later block.
func lost(rej *tx.Reject) bool {
	switch rej.Code {
	case tx.CodeExpired, tx.CodeSeqConflict, tx.CodeSeqOverlap, tx.CodeSeqTooOld,
		tx.CodePreviousMismatch, tx.CodeMixedResend:
		return true
	}
	return false
}

// verdict turns what is recorded into a success or a refusal. That a body was rejected is proven;
// why, only the node has said, unless its statements fail here in the same way.
func (s *Sender) verdict(ctx context.Context, b *body, f *light.TxStatus, said *api.Receipt) (
	*light.TxStatus, error,
) {
	switch {
	case f.Applied > 0 && said != nil:
		b.said = said.Notices
		return f, nil
	case f.Applied > 0:
		return f, nil
	case f.Rejected == 0:
		return nil, f.Next
	}
	s.journal.forget(b.entry)
	var why *tx.Reject
	if said != nil && said.Code != 0 {
		why = &tx.Reject{
			Code: said.Code, SQLState: plainState(said.SQLState), Message: lightclient.Plain(said.Message),
			Hint: lightclient.Plain(said.Hint), Expected: said.Expected,
		}
	}
	if why != nil && why.Code != tx.CodeSQL && why.Code != tx.CodeAlreadyRejected {
		return nil, why
	}
	_, err := s.rerun(ctx, b.Tx, f.Rejected)
	if rej := tx.AsReject(err); rej != nil && (why == nil || why.Code == tx.CodeAlreadyRejected ||
		why.SQLState == rej.SQLState) {
		return nil, rej
	}
	if why == nil {
		why = tx.Rejectf(tx.CodeAlreadyRejected, "block %d has rejected the transaction", f.Rejected)
	}
	return nil, why
}

// plainState is the SQLSTATE that a node has sent, if it is one.
func plainState(said string) string {
	if len(said) != 5 || strings.Trim(said, "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ") != "" {
		return "58000"
	}
	return said
}
