package writepath

import (
	"cmp"

	"weir/app/ddl"
	"weir/app/tx"
	"weir/node/session"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
)

// StatementOps returns the operations for the statements and the sequence lease of a write. In a
// transaction they follow the operations that append its rows.
func StatementOps(w *session.Write) (ops []*weirv1.Operation) {
	for i, text := range w.Statements {
		var path []string
		if i < len(w.Paths) {
			path = w.Paths[i]
		}
		op := tx.StatementAlong(text, path)
		if w.LocalRun != nil {
			op.GetStatement().Shown = w.LocalRun.Digests[i]
		}
		if i < len(w.SequenceValues) {
			tx.Bring(op.GetStatement(), w.SequenceValues[i])
		}
		ops = append(ops, op)
	}
	if w.Lease != nil {
		ops = append(ops, tx.LeaseOp(w.Lease.Sequence, w.Lease.Count))
	}
	return ops
}

// SetLocalRun puts into a header what validators need to repeat a local run, which may be nil.
func SetLocalRun(h *weirv1.Header, run *session.LocalRun) {
	if run != nil {
		h.Began, h.Repeatable = uint64(run.Began), run.Repeatable
		h.Snapshot, h.SnapshotQueries = uint64(run.Snapshot), uint32(run.SnapshotQueries)
	}
}

// InitialWork returns the work that the first transaction for a write declares, given the work
// limit of a block. Zero declares nothing, which allows tx.UndeclaredWork.
func InitialWork(w *session.Write, r protocol.Rules, blockWork uint64) uint64 {
	if !r.Writable() { // version 1 cannot declare work, and an upgrade needs little
		return 0
	}
	work := tx.FirstWork(r, w.Statements)
	if w.LocalRun != nil {
		work = w.LocalRun.Work + w.LocalRun.Work/4 // a margin for rows committed since the statements ran
	}
	if work <= tx.UndeclaredWork {
		return 0
	}
	return min(work, maxWork(w, blockWork))
}

// RaiseWork increases *work after a transaction was rejected for declaring too little. If it was at
// the maximum already, RaiseWork returns the rejection for the client.
func RaiseWork(w *session.Write, work *uint64, limits tx.Limits) *tx.Reject {
	if tx.DeclareMore(work, maxWork(w, limits.Work)) {
		return nil
	}
	rej := tx.Rejectf(tx.CodeBlockWork,
		"the transaction needs more than %d units of work, the limit of a block (block_work)",
		limits.Work)
	rej.Hint = "Split it into smaller transactions."
	if len(w.Statements) == 1 {
		rej.Hint = cmp.Or(ddl.WorkHint(w.Statements[0]), rej.Hint)
	}
	return rej
}

// maxWork returns the work available to the statements of a write that is alone in a block. Each
// operation and each appended row costs one unit.
func maxWork(w *session.Write, blockWork uint64) uint64 {
	fixed := uint64(len(w.Rows) + len(w.Statements) + len(w.SideEffects.Messages) +
		len(w.SideEffects.Locks))
	for i := range w.Rows {
		fixed += uint64(w.Rows[i].N)
	}
	return blockWork - min(blockWork, max(fixed, 1)) // an import is an operation too
}
