package session

import (
	"context"
	"errors"

	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/value"
)

// writeFunc executes a statement that is sent to validators, and returns its command tag. There is
// one for each of the modes Direct, Optimistic and ImplicitTxn.
type writeFunc func(
	s *session, ctx context.Context, one bufferedStatement, stmt sql.Statement, out pgwire.RowWriter,
) (string, error)

// write renders the statement as validators will receive it, and executes it with run. If the
// statement is too large for one block, it is spread over several.
func (p *prepared) write(
	ctx context.Context, run writeFunc, b *bound, args []value.Datum, out pgwire.RowWriter,
) (tag string, err error) {
	if err := checkStandardBodies(b); err != nil {
		return "", err
	}
	if _, attach := b.stmt.(*sql.Attach); attach {
		// The step of a job returns a row for the session that drives it. COPY has no result set.
		out = withoutRows{out}
	}
	s := p.s
	text, err := s.validatorText(p, b, args)
	if err != nil {
		return s.retryInBulk(ctx, b, bufferedStatement{}, err, out)
	}
	one := s.outgoing(b, text)
	if def := s.largeKeyedTable(ctx, b, one); def != nil {
		n, _, err := s.runJob(ctx, b, one, def, out)
		return commandTag(b.stmt, n), err
	}
	tag, err = run(s, ctx, one, b.stmt, out)
	if b.otherValues && tx.AsReject(err) != nil { // the other ways to run it need its values
		var invalid error
		if b, invalid = p.rebind(ctx, args); invalid != nil {
			return "", invalid
		}
	}
	if s.status == 0 && tx.NeedsLocalRun(err) {
		tag, err = s.writeImplicitTxn(ctx, one, b.stmt, out)
	}
	if err != nil {
		return p.retryLarge(ctx, run, b, args, one, err, out)
	}
	s.awaitIndex(ctx, b)
	return tag, nil
}

// awaitIndex waits until queries can use the index of a table that a statement has committed.
func (s *session) awaitIndex(ctx context.Context, b *bound) {
	st, _ := b.stmt.(*sql.CreateIndex)
	to, full := s.Sender.(BulkSender)
	if st == nil || st.Exists || !full || s.status != 0 {
		return
	}
	if def := b.state.Catalog().ByID(st.Index.Of); def != nil && def.Kind == catalog.Table {
		ctx, cancel := context.WithTimeout(ctx, rebuildWait)
		defer cancel()
		to.AwaitRebuild(ctx, def.ID, false, s.lastWrite)
	}
}

// outgoing returns a statement with the given text for validators.
func (s *session) outgoing(b *bound, text string) bufferedStatement {
	one := bufferedStatement{
		Text: text, Role: s.assumedRole(), Path: b.validatorPath, LastValues: s.lastValuesFor(b.stmt),
		Insert: s.simpleInsertOf(b),
	}
	if s.inOptimisticTxn() {
		one.Change, one.Commutes = changeOf(b, text), b.commutes
		_, one.Inserts = b.stmt.(*sql.Insert)
	}
	return one
}

// withoutRows is a row writer that passes on only notices.
type withoutRows struct{ pgwire.RowWriter }

// Row implements pgwire.RowWriter.
func (withoutRows) Row([]value.Datum) error { return nil }

// isData reports whether a statement is a query, a call or a change to rows.
func isData(stmt sql.Statement) bool {
	_, query := stmt.(*sql.Select)
	return query || sql.Target(stmt) != 0
}

// writeDirect sends a statement outside a transaction, and returns the validators' result.
func (s *session) writeDirect(
	ctx context.Context, one bufferedStatement, stmt sql.Statement, out pgwire.RowWriter,
) (string, error) {
	if !isDDL(stmt) {
		if err := s.txn.AwaitRowLocks(ctx, one); err != nil {
			return "", err
		}
	}
	one.Text = one.validatorText()
	w := newWrite(nil, []bufferedStatement{one})
	w.Autocommit, w.Routines = isData(stmt), stmt.Common().Routines
	done, err := s.send(ctx, w)
	if err != nil {
		return "", err
	}
	s.client.Committed()
	rows, err := done.returned(0, (&prepared{stmt: stmt}).Columns(), out)
	if err != nil {
		return "", err
	}
	return commandTag(stmt, done.Changed[0]), deliver(done.Notices, rows, out)
}

// writeOptimistic runs a statement locally in the open transaction, and queues it for COMMIT.
func (s *session) writeOptimistic(
	ctx context.Context, one bufferedStatement, stmt sql.Statement, out pgwire.RowWriter,
) (string, error) {
	n, err := s.runInTxn(ctx, one, stmt, out)
	return commandTag(stmt, n), err
}

// writeImplicitTxn is writeOptimistic in a transaction of its own. The client receives the result
// only after the commit. If no transaction can be opened, it is writeDirect.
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
		} else if _, err = s.commit(ctx, out); err == nil {
			s.client.Committed()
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
