package session

import (
	"context"
	"errors"
	"fmt"

	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/stream/value"
)

// AskedFates is how many transactions one statement may ask about; else 54000.
const AskedFates = 16

// transactions are the answers to what a text asks about transactions. A block has one number, and
// what it writes goes out under that; outside of a block each statement is told another.
func (s *session) transactions(ctx context.Context, text string, args []value.Datum) (
	t pgcatalog.Transactions, err error,
) {
	if !pgcatalog.MayUseSystemCatalog(text) {
		return t, nil // it may write the names of these functions into a table
	}
	asks := pgcatalog.RequestsXactID(text)
	switch {
	case asks == pgcatalog.XactIDIfAssigned && s.number == 0 &&
		s.block.Queue.Empty(): // it has none, as in PostgreSQL
	case asks == pgcatalog.NoXactID:
	case s.status == 0:
		t.XactID = s.Sender.Number(false)
	default:
		if s.number == 0 {
			s.number = s.Sender.Number(true)
		}
		t.XactID = s.number
	}
	asked := pgcatalog.StatusCandidates(text, args)
	if asked == nil {
		return t, nil
	}
	if len(asked) > AskedFates {
		return t, &pgwire.Error{
			SQLState: "54000",
			Message:  fmt.Sprintf("a statement can ask for the status of %d transactions", AskedFates),
		}
	}
	if t.XactID != 0 {
		asked = append(asked, t.XactID)
	}
	t.Statuses = map[uint64]string{}
	for _, id := range asked {
		if t.Statuses[id], err = s.Sender.Fate(ctx, id); err != nil {
			return t, err
		}
	}
	return t, nil
}

// aboutRows explains the error of a query that asks for the transactions whose numbers it finds.
func aboutRows(text string, err error) error {
	e, ok := errors.AsType[*value.Error](err)
	if !ok || e.SQLState != "22P02" || pgcatalog.StatusCandidates(text, nil) == nil {
		return err
	}
	return &pgwire.Error{
		SQLState: e.SQLState, Message: e.Msg,
		Hint: "The argument of pg_xact_status must be a number or a parameter, not a column.",
	}
}

// forgetNumber ends the number of a block that was not sent.
func (s *session) forgetNumber() {
	if s.number != 0 {
		s.Sender.Forget(s.number)
		s.number = 0
	}
}
