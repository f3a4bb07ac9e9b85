package tx

import (
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/protocol/legacy"
)

// UndeclaredWork is the work limit of a transaction with SQL that declares none.
const UndeclaredWork = 1000

// BaseWork is the approximate work of verifying and recording any transaction. It is not charged,
// because block_transactions limits it.
const BaseWork = 250

// Work returns what the transaction counts towards its block's work limit: one unit for each
// operation and row, plus the work that it declares for its SQL.
func (t *Tx) Work() uint64 {
	return uint64(len(t.Header.GetOperations())) + t.Rows() + t.tableWork + t.Declared
}

// TableRowWork is what a table row counts towards its block. Writing to a tree costs more than
// appending to a log.
const TableRowWork = 16

// tableRows returns how many of the transaction's rows are for tables.
func (t *Tx) tableRows() (n uint64) {
	if t.Stage != nil {
		return t.Rows()
	}
	for i := range t.Batches {
		if t.Batches[i].Change {
			n += uint64(t.Batches[i].Rows)
		}
	}
	return n
}

// Rows returns the number of rows in the transaction's batches or load part.
func (t *Tx) Rows() (n uint64) {
	if t.Stage != nil {
		return uint64(t.Stage.GetRows())
	}
	for i := range t.Batches {
		n += uint64(t.Batches[i].Rows)
	}
	return n
}

// QuotaRows is Rows for the quota of a role. An empty batch that starts a lane counts as a row,
// since the lane is stored forever.
func (t *Tx) QuotaRows(r protocol.Rules) uint64 {
	n := t.Rows()
	for i := range t.Batches {
		if b := &t.Batches[i]; b.Rows == 0 && b.FirstSeq == 1 && !r.Has(legacy.EmptyLanesAreFree) {
			n++
		}
	}
	return n
}

// readWork reads the work that the transaction declares, and rejects one that could not fit into
// any block.
func (t *Tx) readWork(lim Limits) *Reject {
	if !lim.Rules.Supports(feature.DeclaredWork) {
		return nil
	}
	t.Declared = t.Header.GetQuota()
	switch sql := hasSQL(t.Header) || t.Import != nil; {
	case !sql && t.Declared != 0:
		return Rejectf(CodeQuota, "the transaction declares work for SQL, but has no SQL")
	case sql && t.Declared == 0:
		t.Declared = UndeclaredWork
	}
	if t.Declared > lim.Work || t.Work() > lim.Work {
		return Rejectf(CodeBlockWork,
			"the transaction declares more than %d units of work, the limit of a block", lim.Work)
	}
	if !lim.Rules.Has(legacy.CheapTableRows) { // a valid transaction must fit into an empty block
		t.tableWork = min((TableRowWork-1)*t.tableRows(), lim.Work-t.Work())
	}
	return nil
}

func hasSQL(h *weirv1.Header) bool {
	for _, op := range h.GetOperations() {
		if op.GetStatement() != nil {
			return true
		}
	}
	return false
}

// DeclareMore raises the declared work after a transaction was rejected for declaring too little,
// up to limit, the most that a block allows. It reports whether it could. The work grows by a
// factor of 16, so that the rejected attempts cost little compared with the last one.
func DeclareMore(work *uint64, limit uint64) bool {
	declared := max(*work, UndeclaredWork)
	*work = min(16*declared, limit)
	return declared < limit
}

// FirstWork estimates the work of statements that have not run yet. It suffices for most statements
// whose rows are literals; others may need more.
func FirstWork(r protocol.Rules, statements []string) (work uint64) {
	for _, text := range statements {
		work += uint64(len(text))
		if !r.Has(legacy.UnmeteredPlanning) {
			work += 100 + 2*uint64(len(text))
		}
	}
	return work
}

// StateCrowded is the SQLSTATE of a transaction that is rejected because of the others in its
// block. It can be signed and sent again.
const StateCrowded = "53000"

// Crowded reports whether a block rejected the transaction with StateCrowded.
func (r *Reject) Crowded() bool { return r.Code == CodeSQL && r.SQLState == StateCrowded }
