package session

import (
	"context"
	"math"
	"slices"

	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// missedOwnRows returns an error if a DELETE on a stream would miss rows that the transaction has
// inserted. Those have no offset until it commits, so they cannot be retracted.
func (s *session) missedOwnRows(ctx context.Context, b *bound) (missed, err error) {
	if len(s.txn.Buffer.Rows) == 0 {
		return nil, nil
	}
	cat := b.state.Catalog()
	for _, d := range sql.Retractions(cat, b.stmt) {
		for _, r := range s.txn.Buffer.Rows {
			rows := sql.OwnRows{
				Stream: r.Relation, Cols: r.Cols, N: r.N, Offset: math.MaxInt64 / 2,
				Height: math.MaxInt64 / 2, Time: b.state.Now(), Producer: s.role + "/",
			}
			query, misses := rows.MissedBy(cat, d)
			if query != nil {
				if err := b.state.MayRead(s.currentRole(), d.Source); err != nil {
					return nil, err
				}
				found, err := s.evaluate(ctx, b.state, query)
				if err != nil {
					return nil, err
				}
				misses = len(found.Rows) > 0
			}
			if misses {
				return &pgwire.Error{SQLState: "0A000", Message: rows.Message(cat), Hint: sql.OwnRowsHint}, nil
			}
		}
	}
	return nil, nil
}

// insertsAfterRetraction reports whether a pipeline deletes from a stream before it inserts into
// one. Its rows are sent before its statements, so validators need a result digest to tell that the
// DELETE is not meant for them.
func insertsAfterRetraction(calls []pgwire.Call) bool {
	first := slices.IndexFunc(calls, func(c pgwire.Call) bool {
		p := c.Prepared.(*prepared)
		return p.cat != nil && len(sql.Retractions(p.cat, p.stmt)) > 0
	})
	return first >= 0 && slices.ContainsFunc(calls[first:], func(c pgwire.Call) bool {
		st, ok := c.Prepared.(*prepared).stmt.(*sql.Insert)
		return ok && st.Kind == catalog.Stream
	})
}
