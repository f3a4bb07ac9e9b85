package session

import (
	"cmp"
	"context"
	"math"
	"slices"

	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
)

// checkOwnRows refuses a statement that would miss the stream rows that the transaction has
// buffered. They have no offset until it commits, so they cannot be read or retracted. A LocalTxn
// checks the statements that it runs, and the effects of all other writes.
func (s *session) checkOwnRows(ctx context.Context, b *bound) error {
	if len(s.txn.Buffer.Rows) == 0 {
		return nil
	}
	cat := b.state.Catalog()
	if err := cmp.Or(s.checkReadsOwnRows(cat, b.stmt), s.checkAfterNewRows(b.stmt)); err != nil {
		return err
	}
	for _, d := range sql.Retractions(cat, b.stmt) {
		for _, r := range s.txn.Buffer.Rows {
			rows := sql.OwnRows{
				Stream: r.Relation, Cols: r.Cols, N: r.N, Offset: math.MaxInt64 / 2,
				Height: math.MaxInt64 / 2, Time: b.state.Now(), Producer: s.role + "/",
			}
			query, misses := rows.MissedBy(cat, d)
			if r.loads != nil { // most of the rows are gone from the buffer
				rows.N, rows.Cols = 1, nil
				query, misses = rows.MissedBy(cat, d)
			}
			if query != nil {
				if err := b.state.MayRead(s.currentRole(), d.Source); err != nil {
					return err
				}
				found, err := s.evaluate(ctx, b.state, query)
				if err != nil {
					return err
				}
				misses = len(found.Rows) > 0
			}
			if misses {
				return &pgwire.Error{SQLState: "0A000", Message: rows.Message(cat), Hint: sql.OwnRowsHint}
			}
		}
	}
	return nil
}

// checkReadsOwnRows is the part of checkOwnRows for the queries that this node evaluates.
func (s *session) checkReadsOwnRows(cat *catalog.Catalog, stmt sql.Statement) error {
	var read []uint32
	if q := queryOf(stmt); q != nil && q.AsOf == nil {
		read = plan.Inputs(q.Plan)
	} else if st, ok := stmt.(*sql.Insert); ok && st.Rows == nil {
		read = plan.Inputs(st.Source)
	}
	streams := s.txn.Buffer.Streams()
	r := sql.Outdated(cat, read, func(r *catalog.Relation) bool {
		return slices.Contains(streams, r.ID)
	})
	if r == nil {
		return nil
	}
	return &pgwire.Error{SQLState: "0A000", Message: sql.OwnWritesMessage(r), Hint: sql.OwnWritesHint}
}
