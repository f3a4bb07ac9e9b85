package submit

import (
	"weir/app"
	"weir/app/tx"
)

// firstWork is what the body of statements declares at first: see tx.FirstWork.
func (g *Gateway) firstWork(w *write) uint64 {
	s := g.sub.app.Snapshot()
	if s == nil || !s.Rules().DeclaredWork {
		return 0
	}
	work := tx.FirstWork(s.Rules(), w.Statements)
	if w.Ahead != nil {
		work = w.Ahead.Work + w.Ahead.Work/4 // other rows may have come meanwhile
	}
	if work <= tx.UndeclaredWork {
		return 0
	}
	return min(work, mostWork(w, s.TxLimits().Work))
}

// mostWork is what the statements of a write may do if its body is alone in a block.
func mostWork(w *write, block uint64) uint64 {
	rest := uint64(len(w.Rows) + len(w.Statements) + len(w.Beside.Messages) + len(w.Beside.Locks))
	for i := range w.Rows {
		rest += uint64(w.Rows[i].N)
	}
	return block - min(block, rest)
}

// declareMore reports whether a write is to be signed anew because its body has declared too little
// work, and lets the next one declare more. Where a block cannot do as much, the refusal says so.
func (g *Gateway) declareMore(w *write, r *app.TxResult) bool {
	if r.Rejected == nil || r.Rejected.Code != tx.CodeBlockWork {
		return false
	}
	block := g.sub.app.Snapshot().TxLimits().Work
	if tx.DeclareMore(&w.work, mostWork(w, block)) {
		return true
	}
	r.Rejected = tx.Rejectf(tx.CodeBlockWork,
		"the transaction needs more than %d units of work, the limit of a block", block)
	r.Rejected.Hint = "Split it into smaller transactions."
	return false
}
