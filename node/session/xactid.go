package session

import (
	"context"
	"errors"
	"fmt"

	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/stream/value"
)

// MaxStatusLookups limits the transactions whose status one statement may request. Exceeding it
// fails with SQLSTATE 54000.
const MaxStatusLookups = 16

// lookupXacts computes the results of the transaction ID functions that a statement calls. An open
// transaction has one ID, under which its writes are sent. Outside a transaction, each statement
// gets a new ID.
func (s *session) lookupXacts(ctx context.Context, text string, args []value.Datum) (
	t pgcatalog.Transactions, err error,
) {
	if !pgcatalog.MayUseSystemCatalog(text) {
		return t, nil // a write may contain these function names as data
	}
	request := pgcatalog.RequestsXactID(text)
	switch {
	case request == pgcatalog.XactIDIfAssigned && s.txnID == 0 &&
		s.txn.Buffer.Empty(): // no ID before the first write, as in PostgreSQL
	case request == pgcatalog.NoXactID:
	case s.status == 0:
		t.XactID = s.Sender.NewTxnID(false)
	default:
		if s.txnID == 0 {
			s.txnID = s.Sender.NewTxnID(true)
		}
		t.XactID = s.txnID
	}
	candidates := pgcatalog.StatusCandidates(text, args)
	if candidates == nil {
		return t, nil
	}
	if len(candidates) > MaxStatusLookups {
		return t, &pgwire.Error{
			SQLState: "54000",
			Message: fmt.Sprintf("a statement can ask for the status of at most %d transactions",
				MaxStatusLookups),
		}
	}
	if t.XactID != 0 {
		candidates = append(candidates, t.XactID)
	}
	t.Statuses = map[uint64]string{}
	for _, id := range candidates {
		if t.Statuses[id], err = s.Sender.TxnStatus(ctx, id); err != nil {
			return t, err
		}
	}
	return t, nil
}

// withXactStatusHint adds a hint to the error of a query that passes a column to pg_xact_status.
func withXactStatusHint(text string, err error) error {
	e, ok := errors.AsType[*value.Error](err)
	if !ok || e.SQLState != "22P02" || pgcatalog.StatusCandidates(text, nil) == nil {
		return err
	}
	return &pgwire.Error{
		SQLState: e.SQLState, Message: e.Msg,
		Hint: "The argument of pg_xact_status must be a number or a parameter, not a column.",
	}
}

// releaseTxnID releases the ID of a transaction that was not sent.
func (s *session) releaseTxnID() {
	if s.txnID != 0 {
		s.Sender.ReleaseTxnID(s.txnID)
		s.txnID = 0
	}
}
