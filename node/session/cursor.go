package session

import (
	"context"
	"slices"
	"strings"

	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/batch"
	"weir/stream/sql"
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
	var a *HeldAnswer
	var notices []*pgwire.Error
	if s.inOptimisticTxn() && q.Keys != nil && q.AsOf == nil {
		a, notices, err = stmt.materializeLocked(ctx, b, args)
	} else if err = stmt.validateReads(ctx, b, args); err == nil {
		a, notices, err = s.materialize(ctx, q, b.state)
	}
	if err == nil && q.Lock != nil {
		a.RowChecks = append(a.RowChecks, s.txn.watchTables(q))
	}
	return a, notices, err
}

func (s *session) materialize(ctx context.Context, q *sql.Select, state State) (
	*HeldAnswer, []*pgwire.Error, error,
) {
	if err := state.MayRead(s.currentRole(), q.Plan); err != nil {
		return nil, nil, err
	}
	a, notices, err := s.Answer(ctx, &Query{Select: q, State: state})
	if err == nil {
		a.Check = func() error { return CheckErased(state, q.Plan) }
	}
	return a, notices, err
}

// materializeLocked is Materialize for a query that locks rows.
func (p *prepared) materializeLocked(ctx context.Context, b *bound, args []value.Datum) (
	a *HeldAnswer, notices []*pgwire.Error, err error,
) {
	q := queryOf(b.stmt)
	err = p.withRowLocks(ctx, b, args, func(t State) (err error) {
		if a, notices, err = p.s.materialize(ctx, q, t); err != nil {
			return err
		}
		check, size, err := p.s.txn.watchRows(ctx, q)
		if err != nil {
			return err
		}
		a.RowChecks = append(a.RowChecks, check)
		return a.Keep(size)
	})
	if err != nil && a != nil {
		a.Free()
		a = nil
	}
	return a, notices, err
}

// watchedRow is a table row as a locking query has read it.
type watchedRow struct {
	table   uint32
	name    string
	version uint64 // see LocalTxn.OwnVersion
}

// watchedRowBytes is the size of a watchedRow without its name, and of a slice of them.
const watchedRowBytes = 56

// watchRows returns a check that fails for a row of a locking query once the transaction has
// changed it, and the size of what the check holds. Such a query must return the newest version of
// each row, but a cursor or a portal has computed them all in advance.
func (txn *transaction) watchRows(ctx context.Context, q *sql.Select) (
	check func(row int) error, size int64, err error,
) {
	t := txn.Local
	a, err := txn.queries.Answer(ctx, t, q.Keys)
	if err != nil {
		return nil, 0, err
	}
	defer a.Free()
	rows, err := a.AllRows()
	if err != nil {
		return nil, 0, err
	}
	watched := make([][]watchedRow, len(rows.Rows))
	for i, r := range rows.Rows {
		for table, key := range q.LockedKeys(r) {
			name := t.RowName(table, key)
			watched[i] = append(watched[i], watchedRow{table, name, t.OwnVersion(name)})
			size += int64(watchedRowBytes + len(name))
		}
	}
	return func(row int) error {
		if row < len(watched) && slices.ContainsFunc(watched[row], txn.hasChanged) {
			return ClientError(tx.StaleCursorRow())
		}
		return nil
	}, size, nil
}

// watchTables is watchRows for the tables whose locked rows have no known keys. Its check fails
// after any write to them.
func (txn *transaction) watchTables(q *sql.Select) func(row int) error {
	tables := q.Unkeyed()
	writes := func() (n int) {
		for i := 0; i < len(tables) && txn.Local != nil; i++ {
			n += txn.Local.OwnWrites(tables[i])
		}
		return n
	}
	before := writes()
	return func(int) error {
		if writes() != before {
			return ClientError(tx.StaleCursorRow())
		}
		return nil
	}
}

// hasChanged reports whether the transaction has written to a row since it was read, or has
// replaced all rows of its table.
func (txn *transaction) hasChanged(r watchedRow) bool {
	t := txn.Local
	return t != nil && (t.Catalog().ByID(r.table) == nil || t.OwnVersion(r.name) != r.version ||
		!strings.HasPrefix(r.name, t.RowName(r.table, nil)))
}

// discardAllWriter is a discardWriter that also discards batches.
type discardAllWriter struct{ discardWriter }

// Batch implements pgwire.RowWriter.
func (discardAllWriter) Batch(*batch.Batch) error { return nil }
