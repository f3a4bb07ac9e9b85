package session

import (
	"cmp"
	"context"
	"slices"

	"weir/app/dml"
	"weir/app/table"
	"weir/app/tx"
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// This file plans writes that are too large for one transaction. Validators have two mechanisms for
// them (see app/dml). In a load (bulk_load.go), this node sends the rows in parts. In a job
// (bulk_job.go), validators compute the rows in steps. Either stages its rows, and ends with one
// statement that attaches them atomically.
//
//	write                         mechanism             chosen
//	----------------------------  --------------------  -----------------------------------------
//	COPY into a table             load                  by its size, or by retryCopyAsLoad
//	rows for a stream             load                  by their size: bufferRows, and
//	                                                    loadLargeBatches
//	INSERT ... VALUES, or a       load                  by its size: needsBulkLoad, and
//	series of them                                      insertInSeries in a transaction
//	INSERT ... SELECT, CREATE     job, or else a load   by retryInBulk
//	TABLE AS                      of the query's rows
//	UPDATE, DELETE, ALTER TABLE   job                   by retryInBulk, or largeKeyedTable
//	the same, after others on     job of a script       by retryLarge
//	its table in a transaction    (bulk_script.go)
//	one with triggers, MERGE or   staged job            by retryStaged, or copyIn
//	ON CONFLICT                   (bulk_staged.go)
//	a long transaction            staged job            by its size and work, at COMMIT
//
// If the foreign keys of new rows are too much for that statement, steps check them first
// (retryChecked).
//
// Before a staged job is tried, a write that changes few rows is narrowed (bulk_narrow.go).
//
// The choice cannot be made at one moment. The size of a client's rows is known as they arrive, but
// the work of a statement only once it has been rejected. A write must be retried only after a
// rejection, since no other error guarantees that it had no effect.

// needsBulkLoad reports whether a statement is a plain insert outside a transaction that is too
// large to be sent directly.
func (s *session) needsBulkLoad(state State, stmt sql.Statement, bytes int) bool {
	st := plainInsert(stmt)
	if _, ok := s.bulkSender(); !ok || s.status != 0 || st == nil ||
		bytes < minBulkSeriesBytes {
		return false
	}
	q := txnBuffer{Limits: state.TxLimits()}
	return len(st.Rows) > 1 && q.exceedsTxn(state, st, bytes, 0)
}

// largeKeyedTable returns the table to which a statement adds a primary key, if it takes a job to
// store its rows by that key. Validators would accept the statement, and only index the rows.
func (s *session) largeKeyedTable(
	ctx context.Context, b *bound, one bufferedStatement,
) *catalog.Relation {
	st, _ := b.stmt.(*sql.Alter)
	counter, _ := b.state.(pgcatalog.RowCounter)
	if st == nil || st.Keyed == nil || counter == nil || s.status != 0 {
		return nil
	}
	if rows, _ := counter.StoredRows(st.Relation.ID); rows <= table.StatementRows ||
		s.checkJob(ctx, b, one.Text) != nil {
		return nil
	}
	return b.state.Catalog().ByID(st.Relation.ID)
}

// retryCopyAsLoad reports whether a COPY that failed as a number of INSERT statements may succeed
// as a load. A load can take several blocks. It also checks all rows together, so a row may refer
// to one in a later statement.
func (s *session) retryCopyAsLoad(l *bulkLoad, statements int, refused error) bool {
	rej := tx.AsReject(refused)
	return rej != nil && s.status == 0 && l != nil && (dml.TooLarge(rej) ||
		rej.SQLState == "23503" && statements > 1 && hasReference(l.target.Def, l.target.Def.ID))
}

// retryLarge handles a statement that run has failed to execute, and returns the error refused
// unless the statement was too large for one block.
func (p *prepared) retryLarge(
	ctx context.Context, run writeFunc, b *bound, args []value.Datum, one bufferedStatement,
	refused error, out pgwire.RowWriter,
) (string, error) {
	s := p.s
	// No other way can run routines, or the statements of an upgrade.
	if b.stmt.Common().CallsRoutines || !b.state.TxLimits().Rules.Writable() {
		return "", refused
	}
	rejected := func(err error, states ...string) bool {
		rej := tx.AsReject(err)
		return rej != nil && slices.Contains(states, rej.SQLState)
	}
	if !dml.TooLarge(tx.AsReject(refused)) {
		tag, err := s.retryInBulk(ctx, b, one, refused, out)
		if rejected(err, "54000") && slices.ContainsFunc(dml.JobInputs(b.stmt), catalog.IsTemporary) {
			return p.retryStaged(ctx, b, args, one, err, out) // their rows did not fit into its text
		}
		return tag, err
	}
	if q, ok := b.stmt.(*sql.Select); ok && !q.Sets && s.txn.locked {
		return "", errLockedReadTooLarge
	}
	// A job of its own would validate the rows as they were before the transaction.
	sc := s.scriptFor(ctx, b.state, one)
	if _, alters := b.stmt.(*sql.Alter); alters && sc != nil {
		return s.runScript(ctx, b, one, sc, out)
	}
	tag, err := s.retryInBulk(ctx, b, one, refused, out)
	// If its triggers have used up the work, they would do so in a narrowed statement too.
	if rejected(err, "54000") && b.stmt.Common().Routines && len(dml.JobInputs(b.stmt)) == 0 &&
		tx.AsReject(refused).Message != table.TooManyRows().Message &&
		s.checkSlices(b.state, b.stmt) == nil {
		return p.retryStaged(ctx, b, args, one, err, out)
	}
	// Jobs and loads also refuse a role that is under policies, or has privileges only on columns.
	if _, full := s.Sender.(BulkSender); rejected(err, "54000", "0A000", "42501") && full &&
		!isDDL(b.stmt) && !s.validatesLargeWrites() {
		text, _ := inlineParams(p, args) // it has succeeded for one
		tag, err = p.writeNarrowed(ctx, run, b, text, err, out)
	}
	if sc = s.scriptFor(ctx, b.state, one); rejected(err, "54000") && sc != nil {
		return s.runScript(ctx, b, one, sc, out)
	}
	if rejected(err, "54000") {
		return p.retryStaged(ctx, b, args, one, err, out)
	}
	return tag, err
}

// retryStaged executes a statement that no faster way has been able to, or else returns refused.
func (p *prepared) retryStaged(
	ctx context.Context, b *bound, args []value.Datum, one bufferedStatement, refused error,
	out pgwire.RowWriter,
) (string, error) {
	s := p.s
	st, inserts := b.stmt.(*sql.Insert)
	_, merges := b.stmt.(*sql.Merge)
	// Without triggers, a job of another kind does all that a staged one can.
	if !s.mayStage(b.state) || sql.Target(b.stmt) == 0 || inserts && st.Rows != nil ||
		!b.stmt.Common().Routines && !merges && !(inserts && st.Conflict != nil) {
		return "", refused
	}
	err := s.checkSlices(b.state, b.stmt)
	if err == nil && !slices.ContainsFunc(dml.JobInputs(b.stmt), catalog.IsTemporary) {
		n, err := s.runSlices(ctx, one, out)
		return commandTag(b.stmt, n), err
	}
	if inserts {
		text, _ := inlineParams(p, args) // it has succeeded for one
		return s.withinTxn(ctx, func() (string, error) {
			return s.stageSelect(ctx, b, text, cmp.Or(err, refused), out)
		})
	}
	return "", cmp.Or(err, refused)
}

// retryInBulk handles a statement that failed with refused, and returns that error unless the
// statement was too large for one block. one is empty if the statement has no text for validators.
func (s *session) retryInBulk(
	ctx context.Context, b *bound, one bufferedStatement, refused error, out pgwire.RowWriter,
) (string, error) {
	if _, ok := s.bulkSender(); !ok {
		return "", refused
	}
	cat, rej := b.state.Catalog(), tx.AsReject(refused)
	if def := jobTarget(b.state, b.stmt, rej); def != nil && one.Text != "" {
		if err := s.checkJob(ctx, b, one.Text); err == nil {
			n, computed, err := s.runJob(ctx, b, one, def, out)
			if computed {
				return commandTag(b.stmt, n), err
			}
			refused = err
		} else if st, _ := b.stmt.(*sql.Alter); dml.TooLarge(rej) && (st == nil || st.Set != nil) {
			refused = whyNoJob(b.stmt, rej, err) // a new constraint has a better hint
		}
	}
	// Validators cannot validate what a query on this node has read, which SERIALIZABLE requires.
	sel := selectLoadFor(b.stmt, cat, refused)
	if sel == nil || s.validatesLargeWrites() {
		return "", refused
	}
	return s.withinTxn(ctx, func() (string, error) { return s.loadSelect(ctx, b, sel, refused, out) })
}

// whyNoJob returns the error for a statement that was too large, and that checkJob has refused. If
// triggers may have used up the work, it keeps the message that names the limit.
func whyNoJob(stmt sql.Statement, tooLarge *tx.Reject, noJob error) error {
	why := tx.AsReject(noJob)
	if why == nil || !stmt.Common().Routines {
		return noJob
	}
	out := *tooLarge
	out.Detail, out.Hint = why.Detail, why.Hint
	return &out
}

// mayRunJobs reports whether the session can use jobs now. A transaction must move to the newest
// state to attach their loads, which it cannot do if it reads from a single snapshot.
func (s *session) mayRunJobs() bool {
	_, ok := s.bulkSender()
	return ok && !(s.inOptimisticTxn() && s.txn.usesSnapshot())
}

// jobTarget returns the table of a statement for which a job is worth trying after the given
// rejection, or nil.
func jobTarget(state State, stmt sql.Statement, rej *tx.Reject) *catalog.Relation {
	cat := state.Catalog()
	if inserts(stmt) && rej != nil && rej.SQLState == "54000" {
		if st, ok := stmt.(*sql.Insert); ok {
			return cat.ByID(st.Target)
		}
		return stmt.(*sql.CreateTableAs).Relation
	}
	if !dml.TooLarge(rej) {
		return nil
	}
	switch st := stmt.(type) {
	case *sql.Update:
		if st.Key == nil {
			return cat.ByID(st.Target)
		}
	case *sql.Delete:
		if st.Key == nil {
			return cat.ByID(st.Target)
		}
	case *sql.Alter:
		if st.Relation != nil {
			return cat.ByID(st.Relation.ID)
		}
	}
	return nil
}

// inserts reports whether a statement inserts the result of a query.
func inserts(stmt sql.Statement) bool {
	st, isInsert := stmt.(*sql.Insert)
	_, creates := stmt.(*sql.CreateTableAs)
	return creates || isInsert && st.Rows == nil
}

// checkJob returns an error if a job cannot execute a statement for this session. Its steps see
// only committed state.
func (s *session) checkJob(ctx context.Context, b *bound, text string) error {
	own, rej := dml.Fingerprint(b.state.Catalog(), b.stmt)
	if rej != nil {
		return rej
	}
	inputs := dml.JobInputs(b.stmt)
	switch {
	case !s.mayRunJobs():
		return dml.NotInSteps("It is in a REPEATABLE READ or SERIALIZABLE transaction block.")
	case len(inputs) > 0 && s.validatesLargeWrites():
		return dml.NotInSteps("It reads other relations under SERIALIZABLE or LOCK TABLE.")
	case !s.inOptimisticTxn() || s.txn.Buffer.Empty():
		return nil
	}
	depends := dependsOnTxn()
	local, _ := s.txn.Local.(LoadImporter)
	if local == nil || slices.ContainsFunc(inputs, func(id uint32) bool {
		return local.Changed(&plan.Scan{Relation: id})
	}) {
		return depends
	}
	committed, err := s.Latest(ctx)
	if err != nil {
		return err
	}
	for i, state := range []State{b.state, committed} { // the text may differ from b.stmt in form
		stmt, err := s.bindText(state, text)
		if err != nil {
			return depends
		}
		now, rej := dml.Fingerprint(state.Catalog(), stmt)
		if rej != nil || i > 0 && now != own {
			return depends
		}
		own = now
	}
	return nil
}

func dependsOnTxn() *tx.Reject {
	rej := dml.NotInSteps("It depends on earlier changes of its transaction.")
	rej.Hint = "Commit those first."
	return rej
}

// prepareBulkLoad returns a load for the table and the columns of a COPY, or nil if none is
// possible. It sends nothing.
func (s *session) prepareBulkLoad(ctx context.Context, st *sql.Copy) (*bulkLoad, error) {
	to, ok := s.bulkSender()
	now, err := s.newest(ctx)
	if err != nil || !ok || s.hasOnlyColumns(now, st.Table) {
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
	return newBulkLoad(ctx, to, s.role, t, now.Now(), now.TxLimits(), func() error {
		_, err := s.checkLargeLoad(ctx, t.Def, t.part.Relation != 0)
		return err
	}), nil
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
	mergeable := known && s.mayRunJobs() && was != nil && was.StorageID() == def.StorageID()
	if !empty && !mergeable || def.Versioned || len(def.References) > 0 && !known {
		return false, dml.LoadTooLarge(def, empty)
	}
	return !empty, nil
}

// attachOrMerge calls attach for a load of new rows. If they are too many for their table, or too
// much work for a block, it merges the table's rows into the load and attaches that instead.
func (j *job) attachOrMerge(
	ctx context.Context, rows int64, known bool, out pgwire.RowWriter, attach func() error,
) error {
	var refused error
	if rows <= table.StatementRows {
		if refused = j.retryChecked(ctx, known, out, attach()); !dml.TooLarge(tx.AsReject(refused)) {
			return refused
		}
	}
	merge, err := j.s.checkLargeLoad(ctx, j.def, known)
	switch {
	case merge:
		if _, err = j.steps(ctx); err != nil {
			return err
		}
		_, err = j.attach(ctx, out)
		return j.retryChecked(ctx, known, out, err)
	case refused != nil || err != nil:
		return cmp.Or(refused, err)
	}
	return j.retryChecked(ctx, known, out, attach())
}

// retryChecked returns refused, the result of attaching a load, unless its foreign keys may have
// been too much for one block. It then checks them in steps, and attaches the load again.
func (j *job) retryChecked(
	ctx context.Context, known bool, out pgwire.RowWriter, refused error,
) error {
	s := j.s
	if !known || !s.mayRunJobs() || !dml.TooLarge(tx.AsReject(refused)) {
		return refused
	}
	committed, err := s.Latest(ctx)
	if err != nil {
		return err
	}
	def := committed.Catalog().ByID(j.def.ID)
	if def == nil || def.StorageID() != j.def.StorageID() {
		return refused
	}
	// Steps see neither the parents that the transaction has written, nor those that it will.
	pending := func(f *catalog.Reference) bool {
		return s.txn.mayHaveChanged(f.Parent) || s.status != 0 && f.Timing != catalog.Immediate
	}
	keys := dml.CheckedInSteps(committed.Catalog(), def)
	if len(keys) == 0 || slices.ContainsFunc(keys, pending) {
		return refused
	}
	j.checks = true
	_, err = j.steps(ctx)
	if j.checks = false; err == nil {
		_, err = j.attach(ctx, out)
	}
	return err
}
