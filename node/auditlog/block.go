package auditlog

import (
	"fmt"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
)

// Limits on the rejected transactions of one block. Events are collected while the block commits,
// and only an applied transaction has paid for reading its statements.
const (
	MaxRejectedStatementBytes = 8 << 10  // of one statement
	MaxRejectedBytes          = 64 << 10 // of all statements
	MaxRejectedEvents         = 256
)

// Block collects the events of the transactions in a block.
type Block struct {
	Height int64

	events                        []Event
	rejectedBytes, rejectedEvents int
	suppressed                    int // transactions
}

// Applied adds the administrative acts of a transaction with the results of its operations, and
// reports whether it has any.
func (b *Block) Applied(t *tx.Tx, results []tx.OpResult) bool {
	before := len(b.events)
	for i, op := range t.Header.GetOperations() {
		switch r := &results[i]; {
		case r.Failure != nil && r.Failure.Code == tx.CodeDDLNotAlone:
			b.Rejected(t.Statement(i, 0), r.Failure)
		case r.Defines:
			b.add(t, actions(op.GetStatement().GetSql(), true), "")
		case r.Failure == nil && !r.Routine:
			b.add(t, actionsOf(op), "")
		}
	}
	return len(b.events) > before
}

// Rejected adds the acts that a transaction attempted, up to the limits.
func (b *Block) Rejected(t *tx.Tx, why *tx.Reject) {
	for _, op := range t.Header.GetOperations() {
		if text := op.GetStatement().GetSql(); !isPlainRoutine(text) {
			if len(text) > min(MaxRejectedStatementBytes, MaxRejectedBytes-b.rejectedBytes) {
				b.suppressed++
				return
			}
			b.rejectedBytes += len(text)
		}
		acts := actionsOf(op)
		if b.rejectedEvents+len(acts) > MaxRejectedEvents {
			b.suppressed++
			return
		}
		b.rejectedEvents += len(acts)
		b.add(t, acts, "SQLSTATE "+why.SQLState) // the message may quote rows
	}
}

// Events returns the events in the order of their transactions.
func (b *Block) Events() []Event {
	if b.suppressed == 0 {
		return b.events
	}
	return append(b.events, Event{
		Kind: Suppressed, Height: b.Height, Count: b.suppressed, Error: fmt.Sprintf(
			"rejected transactions exceed %d bytes in a statement, or %d bytes or %d events in a block",
			MaxRejectedStatementBytes, MaxRejectedBytes, MaxRejectedEvents),
	})
}

func (b *Block) add(t *tx.Tx, acts []string, failure string) {
	for _, action := range acts {
		b.events = append(b.events, Event{
			Kind: Transaction, Role: t.Header.GetRole(), Subject: fmt.Sprintf("%x", t.Header.GetSigner()),
			Action: action, Height: b.Height, Tx: fmt.Sprintf("%x", t.Hash), Error: failure,
		})
	}
}

func actionsOf(op *weirv1.Operation) []string {
	if s := op.GetStatement(); s != nil {
		return Administrative(s.GetSql())
	}
	if v := op.GetGovern().GetSuspendView(); v != nil {
		return []string{fmt.Sprint("suspend view ", v.GetRelation())}
	}
	if v := op.GetGovern().GetResumeView(); v != nil {
		return []string{fmt.Sprint("resume view ", v.GetRelation())}
	}
	return nil
}
