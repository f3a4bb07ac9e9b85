package session

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"weir/app/tx"
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/node/pgwire/format"
	"weir/node/plancache"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/value"
)

var (
	_ pgwire.CopyOut       = (*prepared)(nil)
	_ pgwire.CopyFormatted = (*prepared)(nil)
	_ pgwire.CopyIn        = (*prepared)(nil)
)

// asCopy returns the statement if it is a COPY.
func (p *prepared) asCopy() (*sql.Copy, bool) {
	st, ok := p.stmt.(*sql.Copy)
	return st, ok
}

// CopiesOut implements pgwire.CopyOut.
func (p *prepared) CopiesOut() bool {
	st, ok := p.asCopy()
	return ok && st.Query != nil
}

// CopyFormat implements pgwire.CopyFormatted.
func (p *prepared) CopyFormat() pgwire.CopyFormat {
	st, _ := p.asCopy()
	return p.s.copyFormat(st)
}

// CopiesIn implements pgwire.CopyIn.
func (p *prepared) CopiesIn() int {
	st, ok := p.asCopy()
	if !ok || st.Query != nil {
		return 0
	}
	return len(st.Columns)
}

// CopyIn implements pgwire.CopyIn.
func (p *prepared) CopyIn(
	ctx context.Context, data pgwire.CopyData, out pgwire.RowWriter,
) (tag string, err error) {
	ctx, cancel := p.s.vars.WithStatementTimeout(ctx)
	defer cancel()
	more := func() ([]byte, error) {
		next, err := data()
		if ctx.Err() != nil && (err == nil || errors.Is(err, pgwire.ErrCopyDone)) {
			return nil, context.Cause(ctx)
		}
		return next, err
	}
	tag, err = p.withRestoreRights(ctx, func() (string, error) {
		return p.copyInParts(ctx, more, out)
	})
	return tag, ClientError(err)
}

func (p *prepared) copyIn(
	ctx context.Context, more pgwire.CopyData, out pgwire.RowWriter,
) (string, error) {
	st, _ := p.asCopy()
	if err := p.s.checkWritable(st); err != nil {
		return "", err
	}
	now, err := p.s.localState(ctx)
	if err == nil {
		err = p.s.checkUpgraded(now, st, p.raw.Text)
	}
	if err != nil {
		return "", err
	}
	if err := p.s.endSeries(ctx, out); err != nil {
		return "", err
	}
	if err := p.s.checkSealedCopy(ctx, st); err != nil {
		return "", err
	}
	load, err := p.s.prepareBulkLoad(ctx, st)
	if err != nil {
		return "", err
	}
	streams := p.s.streamsCopy(now, st)
	staged, inline := p.s.stagedCopy(now, st), 0
	if load != nil || streams {
		inline = maxInlineCopyBytes
	} else if staged != nil {
		inline = largeTextScale * copyTextBytes
	}
	data, complete, err := bufferCopyData(more, inline)
	switch {
	case err != nil:
		return "", err
	case complete:
		tag, err := p.copyAsInserts(ctx, st, load, data, out)
		if rej := tx.AsReject(err); rej == nil || !strings.HasPrefix(rej.SQLState, "54") ||
			staged == nil {
			return tag, withCopyHint(now, st, err)
		}
		more = func() ([]byte, error) { return nil, pgwire.ErrCopyDone }
		fallthrough
	case staged != nil:
		n, err := p.s.insertRowsStaged(ctx, staged, func(l *bulkLoad) error {
			return l.Copy(p.s.copyFormat(st), copyFilter(st), data, more)
		}, out)
		return fmt.Sprintf("COPY %d", n), p.s.withCopyLine(err, st, nil)
	case streams:
		return p.s.copyLargeIntoStream(ctx, st, data, more, out)
	}
	return p.s.bulkCopy(ctx, st, load, data, more, out)
}

// stagedCopy returns the way for a large COPY into a table with triggers, or nil if there is none.
func (s *session) stagedCopy(state State, st *sql.Copy) *rowsInsert {
	def := state.Catalog().ByID(st.Table)
	if def == nil || !sql.Fires(def, catalog.OnInsert) {
		return nil
	}
	in, err := s.newRowsInsert(state, insertHead(st), "", def, st.Columns)
	if err != nil {
		return nil
	}
	in.target.Settings = st.Settings
	return in
}

// copyAsInserts executes a COPY whose data has been read. load, which may be nil, is the fallback.
func (p *prepared) copyAsInserts(
	ctx context.Context, st *sql.Copy, load *bulkLoad, data []byte, out pgwire.RowWriter,
) (string, error) {
	if !st.Binary {
		if err := checkText(data); err != nil {
			return "", err
		}
	}
	all, err := format.ReadCopy(data, p.s.copyFormat(st))
	if err != nil {
		return "", err
	}
	rows, origins, err := filterRows(ctx, st, all)
	if err != nil {
		return "", p.s.withCopyLine(err, st, all)
	}
	state, err := p.s.newest(ctx)
	if err != nil {
		return "", err
	}
	texts, ends, err := insertTexts(st, rows, copyTextScale(state, st))
	if err == nil {
		texts, err = forTriggers(state, st, texts)
	}
	if err == nil && len(texts) > 0 {
		err = p.s.copyIn(ctx, texts, out)
	}
	if p.s.retryCopyAsLoad(load, len(texts), err) {
		done := func() ([]byte, error) { return nil, pgwire.ErrCopyDone }
		return p.s.bulkCopy(ctx, st, load, data, done, out)
	}
	if bad, ok := errors.AsType[*badText](err); ok && len(rows) > 0 {
		err = p.s.findBadRow(ctx, bad, st, rows, ends)
	}
	if bad, ok := errors.AsType[*badRow](err); ok && bad.At < len(origins) {
		bad.At = origins[bad.At]
	}
	if err != nil {
		return "", p.s.withCopyLine(err, st, all)
	}
	return fmt.Sprintf("COPY %d", len(rows)), nil
}

// bulkCopy loads the rows of a COPY. data is what has been read already, and more returns the rest.
func (s *session) bulkCopy(
	ctx context.Context, st *sql.Copy, l *bulkLoad, data []byte, more pgwire.CopyData,
	out pgwire.RowWriter,
) (string, error) {
	err := s.finishLoad(ctx, l, l.Copy(s.copyFormat(st), copyFilter(st), data, more), out)
	return fmt.Sprintf("COPY %d", l.Rows), s.withCopyLine(err, st, nil)
}

// badText is the error of a statement from insertTexts that cannot be bound, with the statement's
// index.
type badText struct{ badRow }

// findBadRow finds the row that prevents a statement from being bound. ends is the second result of
// insertTexts.
func (s *session) findBadRow(
	ctx context.Context, bad *badText, st *sql.Copy, rows [][]*string, ends []int,
) error {
	state, err := s.newest(ctx)
	for i := append([]int{0}, ends...)[bad.At]; err == nil && i < ends[bad.At]; i++ {
		one, _, _ := insertTexts(st, rows[i:i+1], 1)
		if _, err := s.bindText(state, one[0]); err != nil {
			return &badRow{At: i, Err: err}
		}
	}
	return bad.Err
}

func (s *session) bindText(state State, text string) (sql.Statement, error) {
	b, err := s.bindAs(state, text)
	if err != nil {
		return nil, err
	}
	return b.stmt, nil
}

// bindAs binds a text as if the client had sent it.
func (s *session) bindAs(state State, text string) (*bound, error) {
	raws, err := plancache.Parse(text, s.Private)
	if err != nil {
		return nil, err
	}
	return s.bindOver(state, &raws[0], sql.Options{}, pgcatalog.Transactions{})
}

// copyIn executes the INSERT statements of a COPY.
func (s *session) copyIn(ctx context.Context, texts []string, out pgwire.RowWriter) error {
	state, err := s.newest(ctx)
	if err != nil {
		return err
	}
	var into *sql.Insert
	bound := make([]*sql.Insert, len(texts))
	var given [][]value.Datum
	for i, text := range texts {
		stmt, err := s.bindText(state, text)
		if err != nil {
			return &badText{badRow{At: i, Err: err}}
		}
		st := stmt.(*sql.Insert)
		bound[i] = st
		if st.Kind == catalog.Stream {
			rows, err := s.insertRows(ctx, state, st)
			if err != nil {
				return err
			}
			into, given = st, append(given, rows...)
		} else if texts[i], err = s.withSettings(state, st, text); err != nil {
			return err
		}
	}
	if into != nil {
		return s.copyIntoStream(ctx, state, into, given, out)
	}
	if s.status == pgwire.TxBlock {
		return s.copyInTxn(ctx, texts, bound, out)
	}
	// Routines depend on the session's search path and settings, and may wait for locks.
	if s.txn.HasTemporaries() || s.assumedRole() != "" || bound[0].Routines {
		insert := func() error { return s.copyInTxn(ctx, texts, bound, out) }
		_, err := s.runImplicitTxn(ctx, insert, out)
		return err
	}
	q := txnBuffer{Limits: state.TxLimits()}
	for _, text := range texts {
		if q.Add(bufferedStatement{Text: text}) != nil {
			return &pgwire.Error{
				SQLState: "54000", Message: "the data exceed the size limit of a transaction",
				Hint: "Split the COPY into smaller ones, or copy into a stream and use " +
					"INSERT INTO ... SELECT.",
			}
		}
	}
	done, err := s.send(ctx, Write{Statements: texts, IgnoreCounts: true})
	if err != nil {
		return err
	}
	return sendNotices(done.Notices, out)
}

// copyInTxn executes the INSERT statements of a COPY into a table in the open transaction.
func (s *session) copyInTxn(
	ctx context.Context, texts []string, bound []*sql.Insert, out pgwire.RowWriter,
) error {
	for i, text := range texts {
		if _, err := s.runInTxn(ctx, bufferedStatement{Text: text}, bound[i], out); err != nil {
			return err
		}
	}
	return nil
}
