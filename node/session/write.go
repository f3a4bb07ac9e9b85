package session

import (
	"context"
	"errors"

	"weir/node/pgwire"
	"weir/stream/sql"
	"weir/stream/value"
)

// writeFunc executes a statement that is sent to validators, and returns its command tag. There is
// one for each of the modes Direct, Optimistic, ImplicitTxn and Buffered.
type writeFunc func(
	s *session, ctx context.Context, one bufferedStatement, stmt sql.Statement, out pgwire.RowWriter,
) (string, error)

// write renders the statement as validators will receive it, and executes it with run. If the
// statement is too large for one block, it is spread over several.
func (p *prepared) write(
	ctx context.Context, run writeFunc, b *bound, args []value.Datum, out pgwire.RowWriter,
) (tag string, err error) {
	if err := warnOfIntervals(b, out); err != nil {
		return "", err
	}
	s := p.s
	text, err := s.validatorText(ctx, p, b, args)
	if err != nil {
		return s.retryAsBulkLoad(ctx, b, err, out)
	}
	one := bufferedStatement{
		Text: text, Path: b.validatorPath, LastValues: s.lastValuesFor(b.stmt),
		Insert: asSimpleInsert(b.stmt, b.state.Catalog()),
	}
	if tag, err = run(s, ctx, one, b.stmt, out); err != nil {
		return s.retryAsJob(ctx, b, one, err, out)
	}
	return tag, nil
}

// writeDirect sends a statement as a transaction of its own, and returns the validators' result.
func (s *session) writeDirect(
	ctx context.Context, one bufferedStatement, stmt sql.Statement, out pgwire.RowWriter,
) (string, error) {
	if !isDDL(stmt) {
		if err := s.txn.AwaitRowLocks(ctx, one); err != nil {
			return "", err
		}
	}
	done, err := s.send(ctx, newWrite(nil, []bufferedStatement{one}))
	if err != nil {
		return "", err
	}
	rows, warnings := done.returned(0, (&prepared{stmt: stmt}).Columns(), out)
	return commandTag(stmt, done.Changed[0]), deliver(append(done.Notices, warnings...), rows, out)
}

// writeOptimistic runs a statement locally in the open transaction, and queues it for COMMIT.
func (s *session) writeOptimistic(
	ctx context.Context, one bufferedStatement, stmt sql.Statement, out pgwire.RowWriter,
) (string, error) {
	n, err := s.runInTxn(ctx, one, stmt, out)
	return commandTag(stmt, n), err
}

// writeImplicitTxn is writeOptimistic in a transaction of its own. The client receives the result
// only after the commit. Without optimistic concurrency (protocol version 1) it is writeDirect.
func (s *session) writeImplicitTxn(
	ctx context.Context, one bufferedStatement, stmt sql.Statement, out pgwire.RowWriter,
) (tag string, err error) {
	var a pgwire.Answer
	ok, err := s.runImplicitTxn(ctx, func() (err error) {
		a = pgwire.Answer{}
		tag, err = s.writeOptimistic(ctx, one, stmt, &resultCollector{&a})
		return err
	}, &resultCollector{&a})
	if !ok {
		return s.writeDirect(ctx, one, stmt, out)
	}
	if err != nil {
		return "", err
	}
	return tag, deliver(a.Notices, a.Rows, out)
}

// writeBuffered queues a statement for COMMIT without running it, and estimates its row count.
func (s *session) writeBuffered(
	ctx context.Context, one bufferedStatement, stmt sql.Statement, _ pgwire.RowWriter,
) (string, error) {
	if returning(stmt) != nil {
		return "", &pgwire.Error{
			SQLState: "0A000", Message: "RETURNING in a transaction block is not supported",
			Hint: "Its rows are known only at COMMIT: run it outside a transaction block.",
		}
	}
	return commandTag(stmt, s.expected(ctx, stmt)), s.txn.Buffer.Add(one, isDDL(stmt))
}

// deliver sends the notices and then the rows of a statement to the client.
func deliver(notices []*pgwire.Error, rows [][]value.Datum, out pgwire.RowWriter) error {
	if err := sendNotices(notices, out); err != nil {
		return err
	}
	for _, r := range rows {
		if err := out.Row(r); err != nil {
			return err
		}
	}
	return nil
}

// maxConflictRetries limits the attempts of an implicit transaction that keeps conflicting.
const maxConflictRetries = 20

// runImplicitTxn calls run in a new implicit transaction and commits it, and starts again after a
// conflict (SQLSTATE 40001). ok is false if no optimistic transaction could be opened.
func (s *session) runImplicitTxn(
	ctx context.Context, run func() error, out pgwire.RowWriter,
) (ok bool, err error) {
	for range maxConflictRetries {
		if !s.BeginImplicit(ctx) {
			return false, nil
		}
		if err = run(); err != nil {
			_, _ = s.rollback(discardWriter{})
		} else {
			_, err = s.commit(ctx, out)
		}
		if e, differs := errors.AsType[*pgwire.Error](ClientError(err)); !differs ||
			e.SQLState != "40001" {
			return true, err
		}
		state, failed := s.Node.Newest(ctx, s.lastWrite)
		if failed != nil {
			return true, failed
		}
		s.lastWrite = state.Height() + 1 // the next block is certain to include the conflicting write
	}
	return true, err
}
