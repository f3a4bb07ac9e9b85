package session

import (
	"context"

	"weir/node/pgwire"
	"weir/stream/batch"
	"weir/stream/value"
)

// Materialize evaluates a prepared query and returns its entire result, for a cursor (see
// node/commands). In a transaction it takes the same locks and records the same result digest as
// executing the query would. The caller must free the result.
func (s *session) Materialize(ctx context.Context, p pgwire.Prepared, args []value.Datum) (
	*HeldAnswer, []*pgwire.Error, error,
) {
	stmt, ok := p.(*prepared)
	if !ok || queryOf(stmt.stmt) == nil || len(stmt.stmt.Common().Parts) > 0 {
		return nil, nil, &pgwire.Error{
			SQLState: "0A000", Message: "a cursor requires a query that does not modify data",
			Hint: "Run the statement itself, with RETURNING.",
		}
	}
	if err := s.endSeries(ctx, discardWriter{}); err != nil {
		return nil, nil, err
	}
	b, err := stmt.bindCaughtUp(ctx, args)
	if err != nil {
		return nil, nil, err
	}
	q := queryOf(b.stmt)
	if q.CallsRoutines {
		return nil, nil, cannotCallRoutines("a cursor")
	}
	if err := s.checkOwnRows(ctx, b); err != nil {
		return nil, nil, err
	}
	if s.inOptimisticTxn() && q.Keys != nil && q.AsOf == nil {
		_, err = stmt.lockingRead(ctx, b, args, discardAllWriter{})
		b.state = s.txn.Local // it may have waited
	} else {
		err = stmt.validateReads(ctx, b, args)
	}
	if err == nil {
		err = b.state.MayRead(s.currentRole(), q.Plan)
	}
	if err != nil {
		return nil, nil, err
	}
	a, notices, err := s.Answer(ctx, &Query{Select: q, State: b.state})
	if err == nil {
		a.Check = func() error { return CheckErased(b.state, q.Plan) }
	}
	return a, notices, err
}

// discardAllWriter is a discardWriter that also discards batches.
type discardAllWriter struct{ discardWriter }

// Batch implements pgwire.RowWriter.
func (discardAllWriter) Batch(*batch.Batch) error { return nil }
