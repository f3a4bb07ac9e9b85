package session

import (
	"cmp"
	"context"
	"slices"

	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/sql"
	"weir/stream/value"
)

// This file connects a session to its transaction. If the protocol version and the state support
// optimistic concurrency, each statement of a transaction runs locally at once.

var _ txnSession = (*session)(nil)

// ReadState implements txnSession. It refuses a snapshot that the client has chosen, because a
// local transaction would apply the privileges and policies of that time.
func (s *session) ReadState(ctx context.Context) (State, error) {
	if s.readsPast {
		return nil, &pgwire.Error{
			SQLState: "0A000",
			Message:  "cannot write, lock rows or call volatile functions after SET TRANSACTION SNAPSHOT",
			Hint:     "Use another transaction for that.",
		}
	}
	return s.current(ctx)
}

// Latest implements txnSession.
func (s *session) Latest(ctx context.Context) (State, error) {
	return s.Node.Newest(ctx, s.lastWrite)
}

// Lease implements txnSession.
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

// runInTxn runs a statement locally in the open transaction, sends its result to the client and
// buffers it for COMMIT. It returns the row count.
func (s *session) runInTxn(
	ctx context.Context, one bufferedStatement, stmt sql.Statement, out pgwire.RowWriter,
) (int64, error) {
	if usesSkipLocked(stmt, one.Text) {
		text, err := s.inlineSkipLocked(ctx, one.Text)
		if err != nil {
			return 0, err
		}
		one.Text = text
	}
	one.Role = s.assumedRole()
	one.Volatile, one.LastValues = s.newVolatileSource(stmt), s.lastValuesFor(stmt)
	one.Appended = s.txn.Buffer.Streams()
	_, one.Attaches = stmt.(*sql.Attach)
	one.Defines = !one.Attaches && isDDL(stmt)
	done, err := s.txn.Run(ctx, one)
	if err = cmp.Or(err, s.recordSetvals()); err == nil {
		err = s.keepResults(done)
	}
	if err != nil {
		return 0, err
	}
	s.txn.keepsState = s.txn.keepsState || isDDL(stmt) || done.Unvalidated
	one.setValidatorText(done.Text)
	_, query := stmt.(*sql.Select)
	one.ReadOnly, one.Returned = query && !stmt.Common().Sets, len(done.Returned) > 0
	if !stmt.Common().Draws || !query || stmt.Common().CallsRoutines ||
		s.mustValidate(stmt, one.Text) {
		one.Digest = done.Digest
	}
	if err := s.txn.Buffer.Add(one); err != nil {
		return 0, err // the caller aborts the transaction
	}
	if !one.localOnly {
		s.txn.noteLocks(stmt, one.Text, done)
	}
	if isDDL(stmt) { // validators do not repeat the warnings of other statements
		for _, n := range done.Notices {
			s.noticed = append(s.noticed, *n)
		}
	}
	return done.Count, deliver(done.Notices, done.Returned, out)
}

// keepResults keeps what a statement has changed in the session: sequence values and settings.
func (s *session) keepResults(done *RunResult) error {
	s.recordLastValues(done.LastValues)
	for _, set := range done.Settings {
		if _, err := s.Assign(set); err != nil {
			return err
		}
	}
	return nil
}

// newNotices returns the notices of a commit that the client has not had from a local run.
func newNotices(all []*pgwire.Error, had []pgwire.Error) []*pgwire.Error {
	return slices.DeleteFunc(all, func(n *pgwire.Error) bool {
		return slices.ContainsFunc(had, func(h pgwire.Error) bool { return h.Message == n.Message })
	})
}

// commitWrite returns the write that commits the open transaction.
func (s *session) commitWrite(ctx context.Context) (Write, error) {
	if s.sealedRead != nil {
		return Write{}, s.sealedRead
	}
	list, localRun, err := s.txn.PrepareCommit(ctx)
	w := newWrite(s.txn.Buffer.Rows, list)
	w.TxnID, w.IgnoreCounts, w.LocalRun = s.txnID, true, localRun
	w.SideEffects = tx.Beside{Messages: s.txn.Buffer.Messages, Locks: s.resources.Steps(true)}
	return w, err
}

// selectForUpdate runs a query with a locking clause. Outside a transaction it opens one for the
// duration of the statement.
func (s *session) selectForUpdate(
	ctx context.Context, q *sql.Select, read func(State) error,
) error {
	standalone := s.BeginImplicit(ctx)
	err := s.txn.SelectForUpdate(ctx, q, standalone, read)
	if standalone {
		_, _ = s.rollback(discardWriter{})
	}
	return evaluationError(err)
}

// discardWriter discards rows and notices.
type discardWriter struct{ pgwire.RowWriter }

// Notice implements pgwire.RowWriter.
func (discardWriter) Notice(*pgwire.Error) error { return nil }

// Row implements pgwire.RowWriter.
func (discardWriter) Row([]value.Datum) error { return nil }
