package session

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"weir/app/dml"
	"weir/app/table"
	"weir/app/tx"
	"weir/node/pgwire"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql"
	"weir/stream/value"
)

// prepareBulkLoad returns the bulk load to use if a COPY turns out to be too large for one
// transaction. It returns nil if a bulk load is not possible.
func (s *session) prepareBulkLoad(ctx context.Context, st *sql.Copy) (*bulkLoad, error) {
	to, ok := s.Sender.(BulkSender)
	now, err := s.newest(ctx)
	if err != nil || !ok || s.status == pgwire.TxBlock && !s.optimistic ||
		!now.TxLimits().Rules.Supports(feature.Loads) {
		return nil, err
	}
	committed, err := s.Latest(ctx)
	if err != nil {
		return nil, err
	}
	filled, fill, ok := s.localDefaults(now, st)
	if !ok {
		return nil, nil
	}
	t := newBulkTarget(filled, now.Catalog(), committed.Catalog(),
		func(text string) (sql.Statement, error) {
			return s.bindText(committed, "SET STATEMENT timezone = 'UTC' FOR "+text) // as validators do
		})
	if t == nil {
		return nil, nil
	}
	t.Fill, t.Settings = fill, st.Settings
	t.Finite = !now.TxLimits().Rules.Supports(feature.InfiniteTimes)
	return newBulkLoad(ctx, to, s.role, t, now.Now(), now.TxLimits(), func() error {
		_, err := s.checkLargeLoad(ctx, t.Def, t.part.Relation != 0)
		return err
	}), nil
}

// localDefaults adds to a COPY the columns whose defaults depend on the session's settings, and
// returns their values. The node must compute them because parts do not carry settings. ok is false
// if the values would differ between rows.
func (s *session) localDefaults(state State, st *sql.Copy) (
	filled *sql.Copy, values []value.Datum, ok bool,
) {
	def := state.Catalog().ByID(st.Table)
	if st.Settings == (value.Settings{}) || def == nil || def.Kind != catalog.Table {
		return st, nil, true
	}
	stmt, err := s.bindText(state, "INSERT INTO "+st.Into+" DEFAULT VALUES")
	if err != nil {
		return nil, nil, false
	}
	out := *st
	for _, use := range stmt.Common().SettingUses {
		if use.Column == "" || slices.Contains(out.Columns, use.Column) {
			continue
		}
		at := slices.IndexFunc(def.Columns, func(c catalog.Column) bool { return c.Name == use.Column })
		d, fault := expr.EvalRow(stmt.(*sql.Insert).Rows[0][at], nil, expr.Env{Now: state.Now()})
		if fault != nil { // includes defaults that call a volatile function
			return nil, nil, false
		}
		out.Columns = append(slices.Clip(out.Columns), use.Column)
		out.Types, values = append(slices.Clip(out.Types), def.Columns[at].Type), append(values, d)
	}
	return &out, values, true
}

// checkLargeLoad returns an error if a table cannot accept more rows than one statement inserts.
// merge reports whether it has rows, which must then be merged into the load.
func (s *session) checkLargeLoad(ctx context.Context, def *catalog.Relation, known bool) (
	merge bool, err error,
) {
	state, err := s.newest(ctx)
	if err != nil {
		return false, err
	}
	committed, err := s.Latest(ctx)
	if err != nil {
		return false, err
	}
	empty, err := state.(TableProber).IsEmpty(def.ID)
	if err != nil {
		return false, err
	}
	was := committed.Catalog().ByID(def.ID)
	mergeable := known && s.mayRunJobs(state) && was != nil && was.StorageID() == def.StorageID()
	if !empty && !mergeable || def.Versioned || len(def.References) > 0 && !known {
		return false, dml.LoadTooLarge(def, empty)
	}
	return !empty, nil
}

// bulkCopy sends the rows of a COPY in parts and attaches them to their table.
func (s *session) bulkCopy(
	ctx context.Context, st *sql.Copy, l *bulkLoad, data []byte, more pgwire.CopyData,
	out pgwire.RowWriter,
) (string, error) {
	err := s.finishLoad(ctx, l, l.Copy(copyFormat(st), data, more), out)
	return fmt.Sprintf("COPY %d", l.Rows), withCopyLine(err, st, nil)
}

// finishLoad attaches a load if err, the result of sending its parts, is nil. If anything fails, it
// drops the load.
func (s *session) finishLoad(
	ctx context.Context, l *bulkLoad, err error, out pgwire.RowWriter,
) error {
	s.Sequences.DiscardForTable(l.Table())
	s.recordLastValues(l.LastValues)
	if s.lastWrite = max(s.lastWrite, l.Height); err == nil {
		err = s.attach(ctx, l, out)
	}
	if err != nil {
		l.Drop()
	}
	return err
}

// retryAsBulkLoad handles a statement that was refused because its query is too large for
// validators, even as a job. It evaluates the query on this node and bulk-loads the result.
// Validators cannot validate what the query read, so under SERIALIZABLE the original error is
// returned, as it is for any other refusal.
func (s *session) retryAsBulkLoad(
	ctx context.Context, b *bound, refused error, out pgwire.RowWriter,
) (
	tag string, err error,
) {
	sel := selectLoadFor(b.stmt, b.state.Catalog(), refused)
	if sel == nil || s.vars.Isolation() == serializable {
		return "", refused
	}
	if s.BeginImplicit(ctx) {
		defer func() { err = cmp.Or(err, s.EndImplicit(ctx, err != nil)) }()
	}
	if _, ok := s.Sender.(BulkSender); !ok || !s.inOptimisticTxn() {
		return "", refused
	}
	state, err := s.newest(ctx)
	if err != nil {
		return "", err
	}
	a, err := s.runQuery(ctx, &Query{Select: &sql.Select{Plan: sel.Source}, State: state}, out)
	if err != nil {
		return "", err
	}
	defer a.Free()
	if sel.Create != "" {
		if _, err := s.runInTxn(ctx, bufferedStatement{Text: sel.Create}, &sql.CreateTable{},
			out); err != nil {
			return "", err
		}
		state = s.txn.Local
	}
	into, err := s.bindText(state, sel.Copy)
	if err != nil || a.Len() == 0 {
		return commandTag(b.stmt, 0), err
	}
	l, err := s.prepareBulkLoad(ctx, into.(*sql.Copy))
	if l == nil {
		return "", cmp.Or(err, refused)
	}
	if err := out.Notice(evaluatedLocally()); err != nil {
		return "", err
	}
	return commandTag(b.stmt, int64(a.Len())), s.finishLoad(ctx, l, l.Select(ctx, sel, a), out)
}

// attach attaches the rows of a load to their table, as part of the open transaction if there is
// one.
func (s *session) attach(ctx context.Context, l *bulkLoad, out pgwire.RowWriter) error {
	j := &job{s: s, to: l.to, id: l.id, def: l.Table(), into: l.target.Into, opened: true}
	return j.attachOrMerge(ctx, l.Rows, l.target.part.Relation != 0, out,
		func() error { return s.attachUnmerged(ctx, l, out) })
}

// attachOrMerge calls attach for a load of new rows. If they are too many for their table, or too
// much work for a block, it merges the table's rows into the load and attaches that instead.
func (j *job) attachOrMerge(
	ctx context.Context, rows int64, known bool, out pgwire.RowWriter, attach func() error,
) error {
	var refused error
	if rows <= table.StatementRows {
		if refused = attach(); !dml.TooLarge(tx.AsReject(refused)) {
			return refused
		}
	}
	merge, err := j.s.checkLargeLoad(ctx, j.def, known)
	switch {
	case merge:
		if _, err = j.steps(ctx); err == nil {
			_, err = j.attach(ctx, out)
		}
		return err
	case refused != nil || err != nil:
		return cmp.Or(refused, err)
	}
	return attach()
}

func (s *session) attachUnmerged(ctx context.Context, l *bulkLoad, out pgwire.RowWriter) error {
	one := bufferedStatement{Text: l.AttachStatement()}
	if s.inOptimisticTxn() {
		if err := s.txn.ImportLoad(ctx, l.ID(), l.Drop); err != nil {
			return err
		}
		_, err := s.runInTxn(ctx, one, &sql.Attach{}, out)
		return err
	}
	done, err := s.send(ctx, Write{
		Statements: []string{one.Text}, IgnoreCounts: true,
		LocalRun: &LocalRun{Digests: [][]byte{nil}, Work: l.Work()},
	})
	if err != nil {
		return err
	}
	return sendNotices(done.Notices, out)
}
