package session

import (
	"context"
	"maps"
	"slices"

	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/sql"
	"weir/stream/value"
)

// Where the rules of the network and the state allow it, statements of a transaction block run at
// once: see package block.

var _ txnSession = (*session)(nil)

// Reads implements block.TxnSession.
func (s *session) Reads(ctx context.Context) (State, error) { return s.newest(ctx) }

// Latest implements block.TxnSession.
func (s *session) Latest(ctx context.Context) (State, error) { return s.Node.Newest(ctx, s.wrote) }

// Lease implements block.TxnSession.
func (s *session) Lease(ctx context.Context, sequence, count uint32) (n tx.Numbers, err error) {
	done, err := s.send(ctx, Write{Lease: &tx.Numbers{Sequence: sequence, Count: count}})
	if err != nil {
		return n, err
	}
	got := done.Returned[0][0]
	return tx.Numbers{
		Sequence: sequence, First: got[0].I, Count: uint32(got[1].I), Epoch: uint32(got[2].I),
	}, nil
}

// try runs a statement in the block, to be sent with it.
func (s *session) try(
	ctx context.Context, one Statement, stmt sql.Statement, out pgwire.RowWriter,
) (int64, error) {
	if skips(stmt, one.Text) {
		text, err := s.picked(ctx, one.Text)
		if err != nil {
			return 0, err
		}
		one.Text = text
	}
	one.Draw, one.Known = s.draw(stmt), s.recalled(stmt)
	done, err := s.block.Run(ctx, one)
	if err != nil {
		return 0, err
	}
	s.drew(done.Drawn)
	one.Sent(done.Text)
	_, query := stmt.(*sql.Select)
	one.Reads = query && !stmt.Common().Sets
	if !stmt.Common().Draws || !query || s.vars.Level() == serializable {
		one.Shown = done.Shown
	}
	if err := s.block.Queue.Add(one, defines(stmt)); err != nil {
		return 0, err // and the block fails
	}
	return done.Count, deliver(done.Notices, done.Returned, out)
}

// body is the write of a block.
func (s *session) body(ctx context.Context) (Write, error) {
	list, ahead, err := s.block.Body(ctx)
	w := writeOf(s.block.Queue.Rows, list)
	w.Number, w.Uncounted, w.Ahead = s.number, true, ahead
	w.Beside = tx.Beside{Messages: s.block.Queue.Messages, Locks: s.own.Steps(true)}
	return w, err
}

// hold answers a query with FOR UPDATE. Outside of a block it is one.
func (s *session) hold(ctx context.Context, q *sql.Select, out pgwire.RowWriter) (
	tag string, err error,
) {
	alone := s.Open(ctx)
	err = s.block.Hold(ctx, q, alone, func(state State) (err error) {
		tag, err = s.selectRows(ctx, &Query{q, state}, out)
		return err
	})
	if alone {
		_, _ = s.rollback(nobody{})
	}
	return tag, ofQuery(err)
}

// savepoint runs SAVEPOINT, RELEASE and ROLLBACK TO.
func (s *session) savepoint(st *sql.Savepoint) error {
	if s.status == 0 {
		return &pgwire.Error{
			SQLState: "25P01",
			Message:  savepointWords[st.Do] + " can only be used in transaction blocks",
		}
	}
	inserted := slices.Clone(s.inserted)
	now, outside := maps.Clone(s.vars), maps.Clone(s.outside)
	err := s.block.Savepoint(st, func() {
		s.inserted, s.outside = slices.Clone(inserted), maps.Clone(outside)
		s.restore(now)
	})
	if err == nil && st.Do == sql.SavepointRollback {
		s.status = pgwire.TxBlock
	}
	return err
}

var savepointWords = map[sql.SavepointAction]string{
	sql.SavepointSet: "SAVEPOINT", sql.SavepointRelease: "RELEASE SAVEPOINT",
	sql.SavepointRollback: "ROLLBACK TO SAVEPOINT",
}

// nobody takes rows and notices that are for no client.
type nobody struct{ pgwire.RowWriter }

// Notice implements pgwire.RowWriter.
func (nobody) Notice(*pgwire.Error) error { return nil }

// Row implements pgwire.RowWriter.
func (nobody) Row([]value.Datum) error { return nil }
