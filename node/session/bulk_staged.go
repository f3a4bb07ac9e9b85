package session

import (
	"context"
	"slices"
	"strings"

	"weir/app/dml"
	"weir/app/tx"
	"weir/node/pgwire"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// This file drives staged jobs, the general way for a write that no faster one can execute; see
// dml.RunStaged. Validators slice a large statement themselves. A long transaction is cut between
// its statements.

// stagedName stands for the table in the statements of a staged job, which has none of its own.
const stagedName = "writes"

// newStagedJob returns a staged job for a statement, or without a text for a long transaction.
func (s *session) newStagedJob(id uint64, one bufferedStatement) *job {
	return &job{
		s: s, to: s.Sender.(BulkSender), id: id, into: stagedName, staged: true, text: one.Text,
		path: one.Path,
	}
}

// mayStage reports whether the session can use staged jobs now.
func (s *session) mayStage(state State) bool {
	return state.TxLimits().Rules.Supports(feature.StagedJobs) && s.mayRunJobs()
}

// checkSlices returns an error if a staged job cannot execute a statement for this session. Its
// steps see only committed state. If its triggers use what the transaction has written, that is a
// conflict at the end.
func (s *session) checkSlices(state State, stmt sql.Statement) error {
	if rej := dml.CanSlice(state.Catalog(), stmt); rej != nil {
		return rej
	}
	switch {
	case !s.mayStage(state) || s.validatesLargeWrites():
		return dml.NotInSteps("It is under REPEATABLE READ, SERIALIZABLE, LOCK TABLE or SET ROLE.")
	case slices.ContainsFunc(append(dml.JobInputs(stmt), sql.Target(stmt)), s.txn.mayHaveChanged),
		slices.ContainsFunc(s.txn.Buffer.Statements,
			func(one bufferedStatement) bool { return one.Defines && !one.localOnly }):
		return dependsOnTxn()
	}
	return nil
}

// runSlices executes a statement as a staged job, and returns its row count.
func (s *session) runSlices(ctx context.Context, one bufferedStatement, out pgwire.RowWriter) (
	int64, error,
) {
	for attempt := 1; ; attempt++ {
		j := s.newStagedJob(s.Sender.(BulkSender).NewLoadID(), one)
		n, err := j.runSlices(ctx, out)
		if !isConflict(err) || s.inOptimisticTxn() || attempt == jobAttempts {
			return n, err
		}
	}
}

func isConflict(err error) bool {
	rej := tx.AsReject(err)
	return rej != nil && rej.SQLState == "40001"
}

func (j *job) runSlices(ctx context.Context, out pgwire.RowWriter) (n int64, err error) {
	j.notices = out
	if n, err = j.steps(ctx); err == nil {
		err = j.mergeUntil(ctx, func() error {
			_, err := j.attach(ctx, out)
			return err
		})
	}
	if err != nil {
		j.drop(ctx, tx.AsReject(err) != nil)
	}
	return n, err
}

// mergeUntil calls commit for a staged job. For as long as that is too much for a block, validators
// copy one more table with its patch applied.
func (j *job) mergeUntil(ctx context.Context, commit func() error) error {
	for {
		refused := commit()
		if !dml.TooLarge(tx.AsReject(refused)) {
			return refused
		}
		m := &job{s: j.s, to: j.to, id: j.to.NewLoadID(), into: stagedName, mergeOf: j.id}
		j.merges = append(j.merges, m)
		if _, err := m.steps(ctx); err != nil {
			if rej := tx.AsReject(err); rej != nil && rej.Message == dml.NothingToMerge {
				return refused
			}
			return err
		}
	}
}

// rowsInsert is an INSERT whose rows the node sends as a load, for a staged job to take from there.
type rowsInsert struct {
	bufferedStatement // it has one row of NULLs
	target            *bulkTarget
}

// newRowsInsert returns the rowsInsert with the text head, the rows and tail. columns are those
// that head names.
func (s *session) newRowsInsert(
	state State, head, tail string, def *catalog.Relation, columns []string,
) (*rowsInsert, error) {
	text := head + " VALUES (" + strings.TrimPrefix(strings.Repeat(", NULL", len(columns)), ", ") +
		") " + tail
	b, err := s.bindAs(state, text)
	if err == nil {
		err = s.checkSlices(state, b.stmt)
	}
	if err == nil {
		text, err = s.withSettings(state, b.stmt, text)
	}
	if err != nil {
		return nil, err
	}
	one := bufferedStatement{Text: text, Path: b.validatorPath}
	return &rowsInsert{one, newUncheckedTarget(state.Catalog(), def, columns)}, nil
}

// insertRowsStaged executes an INSERT with the rows that fill adds, and returns its row count.
func (s *session) insertRowsStaged(
	ctx context.Context, in *rowsInsert, fill func(*bulkLoad) error, out pgwire.RowWriter,
) (int64, error) {
	state, err := s.newest(ctx)
	if err != nil {
		return 0, err
	}
	l := newBulkLoad(ctx, s.Sender.(BulkSender), s.role, in.target, state.Now(), state.TxLimits(), nil)
	if err = fill(l); err == nil {
		err = l.finish()
	}
	if s.lastWrite = max(s.lastWrite, l.Height); err != nil || l.Rows == 0 {
		l.Drop()
		return 0, err
	}
	j := s.newStagedJob(l.id, in.bufferedStatement)
	j.opened = true
	return j.runSlices(ctx, out)
}

// sendCommit sends the write of a transaction. mayGrow is as in txnBuffer.
func (s *session) sendCommit(ctx context.Context, w Write, mayGrow bool) (*Outcome, error) {
	if w.LocalRun == nil || !w.LocalRun.InSteps {
		done, err := s.send(ctx, w)
		// Whether the statements compress well enough, and their exact work, show only now. The ID of a
		// transaction must not go from aborted to committed.
		rej := tx.AsReject(err)
		if !mayGrow || w.TxnID != 0 || len(w.Statements) < 2 || rej == nil ||
			!dml.TooLarge(rej) && rej.Code != tx.CodeTooLarge && rej.Code != tx.CodeHeaderTooLarge {
			return done, err
		}
	}
	return s.commitInSteps(ctx, w)
}

// commitInSteps commits a transaction that is too large for one block.
func (s *session) commitInSteps(ctx context.Context, w Write) (*Outcome, error) {
	for attempt := 1; ; attempt++ {
		j := s.newStagedJob(s.Sender.(BulkSender).NewLoadID(), bufferedStatement{})
		j.nonce = w.TxnID
		var done *Outcome
		var last Write
		err := j.sendStatements(ctx, w)
		if err == nil {
			err = j.mergeUntil(ctx, func() (err error) {
				last, err = j.commitWrite(ctx, w)
				return err
			})
		}
		sent := err == nil
		if sent {
			done, err = s.send(ctx, last)
		}
		if err == nil {
			j.awaitRebuild(ctx)
			return done, nil
		}
		j.drop(ctx, tx.AsReject(err) != nil)
		if isConflict(err) && attempt < jobAttempts && (!sent || w.TxnID == 0) {
			continue
		}
		if !sent {
			s.Sender.ReleaseTxnID(w.TxnID)
		}
		return nil, err
	}
}

// stepTextBytes limits the statements of a step, so that they fit even if they do not compress.
const stepTextBytes = 1 << 20

// fitting returns how many of some statements fit into the text of a step, but at least one.
func fitting(statements []string) int {
	bytes := 0
	for i, text := range statements {
		if bytes += len(text) + operationBytes; bytes > stepTextBytes {
			return max(i, 1)
		}
	}
	return len(statements)
}

// outsideSavepoints returns the least number of statements, from n on, that does not part a
// SAVEPOINT from its ROLLBACK TO. See keepLockedReads, which adds them in pairs.
func outsideSavepoints(statements []string, n int) int {
	open := 0
	for i, text := range statements {
		if i >= n && open == 0 {
			return i
		} else if strings.HasPrefix(text, "SAVEPOINT ") {
			open++
		} else if strings.HasPrefix(text, "ROLLBACK TO ") {
			open--
		}
	}
	return len(statements)
}

// sendStatements sends the statements of a write as the steps of a staged job.
func (j *job) sendStatements(ctx context.Context, w Write) error {
	state, err := j.s.Latest(ctx)
	if err != nil {
		return err
	}
	size := newStepSizer(state.TxLimits().Work)
	for steps, lo := int64(0), 0; lo < len(w.Statements); {
		size.rows = min(size.rows, state.TxLimits().Operations/2, fitting(w.Statements[lo:]))
		hi := lo + outsideSavepoints(w.Statements[lo:], size.rows)
		result, err := j.step(ctx, size, Write{
			Statements: w.Statements[lo:hi], Paths: w.Paths[lo:hi],
			SequenceValues: w.SequenceValues[lo:hi],
			LocalRun:       &LocalRun{Began: w.LocalRun.Began, Digests: w.LocalRun.Digests[lo:hi]},
		})
		if err != nil {
			return err
		} else if result == nil {
			continue
		}
		if lo, steps = hi, steps+1; result.total != steps { // it has expired, and begun again
			return errLoadExpired
		}
		size.observe(result.work, j.to.HasOtherWriters())
	}
	return nil
}

// commitWrite returns the write that commits the steps of w. It runs that locally first, which
// tells its work, and whether it needs a further merge.
func (j *job) commitWrite(ctx context.Context, w Write) (Write, error) {
	s, text := j.s, j.statement(0)
	state, err := s.Latest(ctx)
	if err != nil {
		return w, err
	}
	g, _ := asOptimistic(state)
	t, err := g.BeginLocal(s.role, 0, false, nil)
	if err == nil {
		_, err = s.txn.runIn(ctx, t, bufferedStatement{Text: text, Attaches: true})
	}
	if err != nil {
		return w, err
	}
	w.Statements, w.Paths, w.SequenceValues = []string{text}, nil, nil
	w.LocalRun = &LocalRun{Digests: [][]byte{nil}, Began: w.LocalRun.Began, Work: t.Work()}
	return w, nil
}
