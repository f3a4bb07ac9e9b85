package tx

import (
	"weir/app/protocol"
)

import weirv1 "weir/proto/weir/v1"

// UndeclaredWork is how many units of work a body with SQL may do that declares none.
const UndeclaredWork = 1000

// BaseWork is about what verifying and recording any transaction takes, in units. It is not
// charged: block_transactions bounds it.
const BaseWork = 250

// Work is what the transaction counts against the work of its block: one for each operation and
// row, and the units that it declares for its SQL.
func (t *Tx) Work() uint64 {
	return uint64(len(t.Header.GetOperations())) + t.Rows() + t.tableWork + t.Declared
}

// TableRowWork is what a row for a table counts in its block under metered execution: it is written
// to a tree, not appended to a log.
const TableRowWork = 16

// tableRows is how many of Rows are for tables.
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

// Rows is how many rows the transaction's batches have, or its part of a load.
func (t *Tx) Rows() (n uint64) {
	if t.Stage != nil {
		return uint64(t.Stage.GetRows())
	}
	for i := range t.Batches {
		n += uint64(t.Batches[i].Rows)
	}
	return n
}

// readWork reads how much work the SQL of the body may do. What no block can hold is refused.
func (t *Tx) readWork(lim Limits) *Reject {
	if !lim.Rules.DeclaredWork {
		return nil
	}
	t.Declared = t.Header.GetQuota()
	switch sql := hasSQL(t.Header); {
	case !sql && t.Declared != 0:
		return Rejectf(CodeQuota, "the transaction declares work for SQL, but has no SQL")
	case sql && t.Declared == 0:
		t.Declared = UndeclaredWork
	}
	if t.Declared > lim.Work || t.Work() > lim.Work {
		return Rejectf(CodeBlockWork,
			"the transaction declares more than %d units of work, the limit of a block", lim.Work)
	}
	if lim.Rules.MeteredExecution { // a body that is valid fits an empty block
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

// DeclareMore raises what a body declares, after one was refused that declared too little, and
// reports whether it could: most is what a block can do for it. It takes 16 times as much, so what
// refused bodies have done is little beside what the last one may do.
func DeclareMore(work *uint64, most uint64) bool {
	declared := max(*work, UndeclaredWork)
	*work = min(16*declared, most)
	return declared < most
}

// FirstWork estimates the work of statements that have not run yet. It is enough for most that have
// their rows in the text; others may need more.
func FirstWork(r protocol.Rules, statements []string) (work uint64) {
	for _, text := range statements {
		if r.MeteredPlanning {
			work += 100 + 3*uint64(len(text))
		} else {
			work += uint64(len(text))
		}
	}
	return work
}

// StateCrowded is the SQLSTATE of a body that is rejected because of the others in its block. It
// can be signed and sent again.
const StateCrowded = "53000"

// Crowded reports whether a rejection has StateCrowded from a block.
func (r *Reject) Crowded() bool { return r.Code == CodeSQL && r.SQLState == StateCrowded }
