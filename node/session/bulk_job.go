package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"weir/app/dml"
	"weir/app/table"
	"weir/app/tx"
	"weir/internal/sqlquote"
	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// This file drives jobs, in which validators execute a statement that is too large for one block
// (see dml.Job). The session sends steps until the job is ready, and then attaches its load. It
// chooses only the size of the steps, and never sends a row.
//
// UPDATE and DELETE first run as a patch, which leaves the table's storage, indexes and views in
// place. If they affect too many rows for that, they run again as a rewrite.

const (
	// jobAttempts limits the attempts of a statement whose job keeps conflicting.
	jobAttempts = 3
	// maxStepsBehind is the number of consecutive steps that a job may spend on concurrent writes.
	maxStepsBehind = 200
)

// job is a job that a session is driving.
type job struct {
	s    *session
	to   BulkSender
	id   uint64
	def  *catalog.Relation // the target; its ID is 0 if the statement creates it
	into string            // its name in a statement

	text   string       // of the statement; "" for a merge
	next   []string     // the statements that follow it in a script
	change *tableChange // of the statement in its transaction, or nil
	path   []string
	patch  bool
	checks bool   // its steps check the parents of the complete load
	opened bool   // the load may exist
	rows   int64  // that the statement affects so far
	table  uint32 // whose rows the load holds, once a step has told

	// See bulk_staged.go.
	staged  bool
	nonce   uint64           // of the transaction whose statements it stages
	notices pgwire.RowWriter // gets those of its steps; may be nil
	merges  []*job
	mergeOf uint64
}

// errNoPatch ends a patch that affects more rows than one transaction can change.
var errNoPatch = errors.New("too many rows for a patch")

// runJob executes a statement as a job on the table def, and returns its row count. Unless computed
// is set, the job has failed in its own steps, before anything was attached.
func (s *session) runJob(
	ctx context.Context, b *bound, one bufferedStatement, def *catalog.Relation, out pgwire.RowWriter,
) (n int64, computed bool, err error) {
	to := s.Sender.(BulkSender)
	_, alters := b.stmt.(*sql.Alter)
	patch := !alters && !inserts(b.stmt)
	for attempt := 1; ; {
		j := &job{
			s: s, to: to, id: to.NewLoadID(), def: def, text: one.Text, path: one.Path, patch: patch,
			into: qualifiedName(b.state.Catalog(), def), change: one.Change,
		}
		if n, computed, err = j.run(ctx, b.stmt, out); err == nil {
			return n, true, nil
		}
		rej := tx.AsReject(err)
		j.drop(ctx, rej != nil || errors.Is(err, errNoPatch))
		switch {
		case errors.Is(err, errNoPatch), patch && computed && dml.TooLarge(rej):
			patch = false
		case isConflict(err) && !s.inOptimisticTxn() && attempt < jobAttempts:
			attempt++
		default:
			return 0, computed, err
		}
	}
}

// run executes the job of a statement and returns its row count. computed reports whether its own
// steps have all succeeded.
func (j *job) run(ctx context.Context, stmt sql.Statement, out pgwire.RowWriter) (
	n int64, computed bool, err error,
) {
	if n, err = j.steps(ctx); err != nil {
		return 0, false, err
	}
	if _, ok := stmt.(*sql.Insert); ok {
		j.text = "" // its load is attached like that of a COPY
		return n, true, j.attachOrMerge(ctx, n, true, out, func() error {
			_, err := j.attach(ctx, out)
			return err
		})
	}
	n, err = j.attach(ctx, out)
	return n, true, err
}

// statement returns the statement that attaches the load, or with rows > 0 a step.
func (j *job) statement(rows int) string {
	var options []string
	if rows > 0 {
		options = append(options, fmt.Sprintf("step %d", rows))
	}
	if j.patch {
		options = append(options, "patch")
	}
	if j.checks && rows > 0 {
		options = append(options, "parents")
	}
	if j.staged {
		options = append(options, "staged")
	}
	if j.nonce != 0 && rows > 0 {
		options = append(options, fmt.Sprintf("nonce '%d'", j.nonce))
	}
	if j.mergeOf != 0 {
		options = append(options, fmt.Sprintf("merge '%d'", j.mergeOf))
	}
	if j.text != "" && (rows > 0 || !j.staged) {
		options = append(options, "statement "+sqlquote.Literal(j.text))
	}
	for _, text := range j.next {
		options = append(options, "next "+sqlquote.Literal(text))
	}
	text := fmt.Sprintf("COPY %s FROM 'load:%d'", j.into, j.id)
	if options != nil {
		text += " WITH (" + strings.Join(options, ", ") + ")"
	}
	return text
}

// steps sends steps until the job is ready, and returns the number of rows that it affects.
func (j *job) steps(ctx context.Context) (int64, error) {
	s := j.s
	state, err := s.newest(ctx)
	if err != nil {
		return 0, err
	}
	began := int64(0) // the time of the first step
	if s.txn.Local != nil {
		began = s.txn.Local.Began()
	}
	size := newStepSizer(state.TxLimits().Work)
	for behind := 0; behind < maxStepsBehind; {
		result, err := j.step(ctx, size, Write{LocalRun: &LocalRun{Began: began}})
		if err != nil {
			return 0, err
		} else if result == nil {
			continue
		}
		if j.rows = result.total; j.patch && j.rows > table.StatementRows {
			return 0, errNoPatch
		}
		switch behind++; result.state {
		case dml.JobReady:
			return j.rows, nil
		case dml.JobRunning:
			behind = 0
		}
		size.observe(result.work, behind == 0 && j.to.HasOtherWriters())
	}
	rej := tx.RejectSQL("40001",
		"could not serialize access: the table is written faster than the statement can follow")
	rej.Hint = "Pause its writers, or change fewer rows at a time."
	return 0, rej
}

// stepResult is the row that a step returns.
type stepResult struct {
	state dml.JobState
	total int64
	work  uint64
}

// step sends one step, followed by the statements of w. It returns nil if the step was too large
// for a block, and size has shrunk.
func (j *job) step(ctx context.Context, size *stepSizer, w Write) (*stepResult, error) {
	s, text, run := j.s, []string{j.statement(size.rows)}, w.LocalRun
	state, err := s.Latest(ctx)
	if err != nil {
		return nil, err
	}
	ranLocally := len(w.Statements) > 0
	w.Role, w.Wait = s.role, s.vars.Duration(commitWait)
	w.Statements, w.Paths = append(text, w.Statements...), append([][]string{j.path}, w.Paths...)
	w.SequenceValues = append([][]tx.Numbers{nil}, w.SequenceValues...)
	run.Digests = append([][]byte{nil}, run.Digests...)
	run.Work = size.declare() + tx.FirstWork(state.TxLimits().Rules, text)
	if j.staged { // routines may ask for the locks that the session holds
		w.SideEffects.Locks = s.resources.Steps(false)
	}
	done, err := s.Sender.Send(ctx, w)
	rej := tx.AsReject(err)
	j.opened = j.opened || rej == nil
	if dml.TooLarge(rej) && size.shrink() {
		return nil, nil
	}
	if err != nil { // whatever becomes of the step, the statement has no effect
		return nil, cmp.Or(context.Cause(ctx), j.explain(err))
	}
	if s.lastWrite = max(s.lastWrite, done.Height); !ranLocally {
		s.recordLastValues(done.LastValues)
		s.Sequences.DiscardPassed(done.LastValues)
	}
	if j.notices != nil {
		err = sendNotices(done.Notices, j.notices)
	}
	row := done.Returned[0][0]
	j.table = uint32(row[3].I)
	return &stepResult{dml.JobState(row[0].S), row[1].I, uint64(row[2].I)}, err
}

// explain adds a hint to the error of a row if the open transaction may have changed that row.
func (j *job) explain(err error) error {
	rej := tx.AsReject(err)
	if rej == nil || j.next != nil || j.def == nil || !j.s.txn.mayHaveChanged(j.def.ID) ||
		!strings.HasPrefix(rej.SQLState, "22") && !strings.HasPrefix(rej.SQLState, "23") {
		return err
	}
	out := *rej
	out.Hint = "A large statement also processes the rows that its transaction has updated or " +
		"deleted, as they were before. Commit those changes first."
	return &out
}

// rebuildWait limits how long COMMIT waits for the indexes and views of a rewritten table.
const rebuildWait = 10 * time.Minute

// attach attaches the load, as part of the open transaction if there is one, and returns the row
// count. Once that is committed, it waits until the table's indexes and views can be used again.
func (j *job) attach(ctx context.Context, out pgwire.RowWriter) (int64, error) {
	s, one := j.s, bufferedStatement{Text: j.statement(0), Path: j.path}
	if !s.inOptimisticTxn() {
		w := newWrite(nil, []bufferedStatement{one})
		w.LocalRun = &LocalRun{Digests: [][]byte{nil}, Work: j.attachWork()}
		if err := s.txn.AwaitRowLocks(ctx, one); err != nil {
			return 0, err
		}
		done, err := s.send(ctx, w)
		if err != nil {
			return 0, err
		}
		j.awaitRebuild(ctx)
		return done.Changed[0], sendNotices(done.Notices, out)
	}
	if err := s.txn.rebase(ctx); err != nil {
		return 0, err
	}
	if j.change != nil {
		change := *j.change
		change.migrates, change.drop, one.Change = true, func() { j.drop(ctx, true) }, &change
	}
	n, err := s.runInTxn(ctx, one, &sql.Attach{}, out)
	if err != nil {
		return 0, err
	}
	s.txn.atEndOfLoad(ctx, s.txn.Local.(LoadImporter), j.id, func() { j.drop(ctx, false) }, func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), rebuildWait)
		defer cancel()
		j.awaitRebuild(ctx)
	})
	return n, nil
}

// awaitRebuild waits for the indexes and views of the tables that the job has rewritten.
func (j *job) awaitRebuild(ctx context.Context) {
	for _, m := range j.merges {
		j.to.AwaitRebuild(ctx, m.table, true, j.s.lastWrite)
	}
	if j.def != nil && !j.patch && j.def.ID != 0 {
		j.to.AwaitRebuild(ctx, j.def.ID, true, j.s.lastWrite)
	}
}

// attachWork estimates the work of attaching the load.
func (j *job) attachWork() uint64 {
	const fixed, perRow = 50_000, 16
	if j.rows > table.StatementRows {
		return fixed
	}
	return fixed + perRow*uint64(j.rows)
}

// drop drops the load. Unless wait is set, it does so in the background.
func (j *job) drop(ctx context.Context, wait bool) {
	for _, m := range j.merges {
		m.drop(ctx, wait)
	}
	switch ctx = context.WithoutCancel(ctx); {
	case !j.opened:
	case wait:
		DropLoad(ctx, j.to, j.s.role, j.id)
	default:
		go DropLoad(ctx, j.to, j.s.role, j.id)
	}
}
