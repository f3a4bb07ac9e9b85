package dml

import (
	"crypto/sha256"
	"slices"

	"weir/app/table"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/internal/canon"
	"weir/stream/engine"
)

// Job is the state of a statement that validators execute in steps, because it is too large for one
// block. Each step is a transaction that processes the next range of rows and writes the result to
// a load. A last transaction attaches the load, so the statement is atomic.
//
//	kind     statement                      each step reads   the load holds
//	-------  -----------------------------  ----------------  ---------------------------------
//	insert   INSERT ... SELECT, CREATE AS   the driver        the new rows
//	patch    UPDATE, DELETE                 the table         the affected rows, by their old key
//	rewrite  UPDATE, DELETE, ALTER TABLE    the table         all rows that the table will have
//	merge    none; it follows parts or an   the table         the new rows and those of the table
//	         insert job
//	staged   any that change rows           what they read    a patch for each unit
//
// A job takes no locks. It keeps a change log of each table that it reads, in which writers record
// the previous value of a row; see logChanges. For the target table, the next step retracts what it
// had derived from that value and processes the current row, as does the attaching transaction. The
// statement therefore applies to the table as it is at that moment, as in an online schema change.
// For other tables, the log restores the rows as of the first step; checkJoined rejects the
// statement where that mix of two moments would show.
//
// A rewrite can also be a script of several statements; see job_script.go. A staged job is the
// general kind, but is slower and does not follow concurrent writes; see job_staged.go.
//
// Each step carries the text of the statement, and is rejected with 40001 if that no longer means
// what it did at first.
type Job struct {
	kind        jobKind
	fingerprint [sha256.Size]byte
	began       int64    // the value of now()
	inputs      []uint32 // the tables that are read as of the first step
	driver      int      // of an insert: the index among the drivers of its query

	scanned       bool   // all rows have been read once
	cursor        []byte // the last key that was read from a table
	position, end int64  // the next and the last+1 offset in a stream or a series; see number
	shift         int64  // of a merge: the amount added to the row numbers of the load

	parents *parentCheck // nil unless one has begun
	staged  *stagedJob   // nil for the other kinds
}

type jobKind byte

const (
	jobInsert jobKind = iota + 1
	jobPatch
	jobRewrite
	jobMerge
	jobStaged
)

// withParents is added to the encoded kind of a job that has a parentCheck.
const withParents = 0x80

// append appends the encoding of j.
func (j *Job) append(b []byte) []byte {
	if j.parents == nil {
		b = append(b, byte(j.kind))
	} else {
		b = j.parents.append(append(b, byte(j.kind)|withParents))
	}
	b = append(b, j.fingerprint[:]...)
	b = canon.AppendUvarint(b, uint64(len(j.inputs)))
	for _, id := range j.inputs {
		b = canon.AppendU32(b, id)
	}
	b = canon.AppendString(canon.AppendBool(b, j.scanned), j.cursor)
	for _, n := range []int64{j.began, int64(j.driver), j.position, j.end, j.shift} {
		b = canon.AppendVarint(b, n)
	}
	if j.staged != nil {
		b = j.staged.append(b)
	}
	return b
}

func readJob(rd *canon.Reader) *Job {
	j := &Job{kind: jobKind(rd.Byte())}
	if j.kind&withParents != 0 {
		j.kind, j.parents = j.kind&^withParents, readParentCheck(rd)
	}
	copy(j.fingerprint[:], rd.Take(sha256.Size))
	for range rd.Count() {
		j.inputs = append(j.inputs, rd.U32())
	}
	j.scanned, j.cursor = rd.Bool(), slices.Clone(rd.Bytes())
	j.began, j.driver = rd.Varint(), int(rd.Varint())
	j.position, j.end, j.shift = rd.Varint(), rd.Varint(), rd.Varint()
	if j.kind == jobStaged {
		j.staged = readStagedJob(rd)
	}
	return j
}

// HasTableRows reports whether the load is a copy of its table, with the changes of its job.
func (l *Load) HasTableRows() bool {
	return l.Job != nil && (l.Job.kind == jobRewrite || l.Job.kind == jobMerge)
}

// JobState is the state of a job after a step.
type JobState string

// The states of a job.
const (
	JobRunning JobState = "running"
	// JobBehind means that concurrent writes to the table took the entire step.
	JobBehind JobState = "behind"
	// JobReady means that the load can be attached.
	JobReady JobState = "ready"
)

// Progress is the result of a step.
type Progress struct {
	State    JobState
	Affected int64  // rows that the statement affects, among those that the step processed
	Total    int64  // rows that the statement affects so far
	Written  int64  // rows that the step wrote to the load
	Table    uint32 // of the load, or 0
	// Replaces is the table whose storage the load will replace, if the step began such a job.
	Replaces uint32
}

// MaxStepRows is the maximum number of rows that a step reads from its table, stream or series.
const MaxStepRows = table.StatementRows / 2

// stepBytes ends the rows of a step early.
const stepBytes = 8 << 20

// TooLarge reports whether a statement was rejected only because it does not fit into one block.
func TooLarge(rej *tx.Reject) bool {
	return rej != nil && (rej.Code == tx.CodeBlockWork || slices.Contains([]string{
		table.TooManyRows().Message, table.BudgetExceeded().Message, WorkExceeded().Message,
		engine.ErrTooManyBytes.Msg,
	}, rej.Message))
}

// WorkExceeded returns the rejection for a transaction whose statements together need more work
// than a block has.
func WorkExceeded() *tx.Reject {
	return tx.RejectSQL("54000",
		"the transaction needs more work than the parameter block_work allows")
}

// NotInSteps returns the rejection for a statement that is too large for one block, and that a job
// cannot execute for the given reason.
func NotInSteps(reason string) *tx.Reject { return writeset.NotStaged(reason) }

// conflict returns the rejection of a job that a concurrent transaction has invalidated.
func conflict(reason string) *tx.Reject {
	rej := tx.RejectSQL("40001", "could not serialize access: "+reason)
	rej.Hint = "Run the statement again."
	return rej
}

func redefined() *tx.Reject {
	return conflict("a relation that the statement uses was redefined, truncated or rewritten")
}
