package session

import (
	"context"

	"weir/node/pgwire"
	"weir/stream/batch"
	"weir/stream/value"
)

// Hold answers the query of a statement that this session has prepared, for whoever gives its rows
// later: cursors (node/commands). What a block is shown by it counts as by the query itself. The
// caller frees the answer.
func (s *session) Hold(ctx context.Context, p pgwire.Prepared, args []value.Datum) (
	*Held, []*pgwire.Error, error,
) {
	own, ok := p.(*prepared)
	if !ok || queryOf(own.stmt) == nil || len(own.stmt.Common().Parts) > 0 {
		return nil, nil, &pgwire.Error{
			SQLState: "0A000", Message: "only the rows of a query that changes nothing can be held",
		}
	}
	b, err := own.again(ctx, args)
	if err != nil {
		return nil, nil, err
	}
	q := queryOf(b.stmt)
	switch {
	case s.inOptimisticTxn() && q.Keys != nil:
		_, err = s.hold(ctx, q, silent{})
	case s.validatesRead(b):
		_, err = own.write(ctx, (*session).writeOptimistic, b, args, silent{})
	}
	if err == nil {
		err = b.state.MayRead(s.role, q.Plan)
	}
	if err != nil {
		return nil, nil, err
	}
	a, notices, err := s.Answer(ctx, &Query{q, b.state})
	if err == nil {
		a.Check = func() error { return CheckErased(b.state, q.Plan) }
	}
	return a, append(s.lagNotices(own.raw), notices...), err
}

// silent takes rows that are shown later.
type silent struct{ nobody }

// Batch implements pgwire.RowWriter.
func (silent) Batch(*batch.Batch) error { return nil }
