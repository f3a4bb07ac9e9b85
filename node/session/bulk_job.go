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
	checks bool  // its steps check the parents of the complete load
	opened bool  // the load may exist
	rows   int64 // that the statement affects so far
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
		case rej != nil && rej.SQLState == "40001" && !s.inOptimisticTxn() && attempt < jobAttempts:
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
	if j.text != "" {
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
		text := []string{j.statement(size.rows)}
		done, err := s.Sender.Send(ctx, Write{
			Role: s.role, Wait: s.vars.Duration(commitWait), Statements: text, Paths: [][]string{j.path},
			LocalRun: &LocalRun{
				Digests: [][]byte{nil}, Began: began,
				Work: size.declare() + tx.FirstWork(state.TxLimits().Rules, text),
			},
		})
		rej := tx.AsReject(err)
		j.opened = j.opened || rej == nil
		if dml.TooLarge(rej) && size.shrink() {
			continue
		}
		if err != nil { // whatever becomes of the step, the statement has no effect
			return 0, cmp.Or(context.Cause(ctx), j.explain(err))
		}
		s.lastWrite = max(s.lastWrite, done.Height)
		s.recordLastValues(done.LastValues)
		s.Sequences.DiscardPassed(done.LastValues)
		result := done.Returned[0][0]
		if j.rows = result[1].I; j.patch && j.rows > table.StatementRows {
			return 0, errNoPatch
		}
		switch behind++; dml.JobState(result[0].S) {
		case dml.JobReady:
			return j.rows, nil
		case dml.JobRunning:
			behind = 0
		}
		size.observe(uint64(result[2].I), behind == 0 && j.to.HasOtherWriters())
	}
	rej := tx.RejectSQL("40001",
		"could not serialize access: the table is written faster than the statement can follow")
	rej.Hint = "Pause its writers, or change fewer rows at a time."
	return 0, rej
}

// explain adds a hint to the error of a row if the open transaction may have changed that row.
func (j *job) explain(err error) error {
	rej := tx.AsReject(err)
	if rej == nil || j.next != nil || !j.s.txn.mayHaveChanged(j.def.ID) ||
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
	await := func(ctx context.Context) {
		if !j.patch && j.def.ID != 0 {
			j.to.AwaitRebuild(ctx, j.def.ID, s.lastWrite)
		}
	}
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
		await(ctx)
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
		await(ctx)
	})
	return n, nil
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
	switch ctx = context.WithoutCancel(ctx); {
	case !j.opened:
	case wait:
		DropLoad(ctx, j.to, j.s.role, j.id)
	default:
		go DropLoad(ctx, j.to, j.s.role, j.id)
	}
}
