package execute

import (
	"cmp"
	"fmt"
	"math"

	"weir/app/ddl"
	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/fn"
)

// A transaction with SQL declares its maximum work, like a gas limit, so that the work of a block
// proposal is known before it runs; see tx.Tx.Declared. Charges depend only on the state and the
// order of rows, so all validators reject the same transactions. docs/spec/header.md lists the
// charges of protocol version 2, and docs/spec/metering.md those of version 3.

// newBudget returns the work budget of a transaction.
func (b *blockExecutor) newBudget(t *tx.Tx) *batch.Budget {
	switch {
	case b.x.Rules.Has(legacy.UnmeteredBytes):
		return b.legacyBudget(t)
	case t.Declared == 0: // no SQL
		return &batch.Budget{Left: b.bodyLimit(t)}
	}
	return &batch.Budget{Left: int64(min(t.Declared, math.MaxInt64)) + b.ownAllowance(t)}
}

// withinBudget runs the operations of a transaction. The first charge that exceeds the budget
// aborts them, wherever it occurs.
func (b *blockExecutor) withinBudget(run func() *tx.Reject) (rej *tx.Reject) {
	budget := b.s.Budget
	if budget == nil || b.x.Rules.Has(legacy.UnmeteredBytes) {
		return run()
	}
	initial := budget.Left
	budget.Meter().Abort = true
	if b.s.Calls != nil {
		b.s.Calls.Left = min(b.s.Calls.Left, b.s.CallsLeft())
	}
	defer func() {
		if budget.Spent { // an operator stops before it is charged for the rows that it has begun
			budget.Left = 0
		}
		budget.Left, budget.Metered = budget.Remaining(), false // applying must not be aborted
		b.txWork += uint64(initial - budget.Left)
		if !b.x.Rules.Has(legacy.StatementsDelayCheckpoints) {
			b.budgeted += uint64(initial - budget.Left)
		}
		switch p := recover().(type) {
		case nil:
		case batch.Exhausted:
			budget.Spent, rej = true, table.BudgetExceeded()
		default:
			panic(p)
		}
	}()
	return run()
}

// withinPages runs a transaction of an organisation, and rejects it if it needs more pages than the
// organisation has left. The first of a block has no such limit, so that retrying can succeed.
func (b *blockExecutor) withinPages(org string, run func()) (crowded *tx.Reject) {
	limit := uint64(math.MaxUint64)
	if b.position > 0 {
		limit = b.viewWork.PagesLeft(org)
	}
	b.s.Pages.Begin(limit)
	defer func() {
		work, exceeded := b.s.Pages.End()
		if b.viewWork.SpentOnPages(org, work); exceeded {
			crowded = tx.RejectSQL(tx.StateCrowded,
				"the transaction reads or writes more pages than the block has work left for")
			crowded.Hint = "Send it again."
		}
	}()
	run()
	return nil
}

// bodyLimit returns the most work that a transaction without SQL can get, which it does as the
// first in its block.
func (b *blockExecutor) bodyLimit(t *tx.Tx) int64 { return b.ownAllowance(t) + b.pool() }

// pool returns the work that all transactions without SQL in a block share, beyond their own
// allowances.
func (b *blockExecutor) pool() int64 {
	if b.x.Rules.Has(legacy.UnmeteredBytes) {
		return int64(b.x.Params.BlockWork)
	}
	return int64(b.x.Params.BlockWork / poolShare)
}

// ownAllowance returns the work that a transaction's rows may use without drawing on the pool.
func (b *blockExecutor) ownAllowance(t *tx.Tx) int64 {
	if b.x.Rules.Has(legacy.UnmeteredBytes) {
		return legacyAllowance(t)
	}
	return int64(t.Work()-t.Declared)/ownShare + table.KiBWork*int64(t.Unpacked>>10)
}

// meter returns the meter for a transaction's function calls. Calls in SQL count towards the
// declared work.
func (b *blockExecutor) meter(t *tx.Tx) *fn.Meter {
	all := int64(replicated.BodyCalls)
	if b.s.Budget != nil && hasStatement(t) {
		all = b.s.Budget.Left
	}
	return b.s.NewCalls(replicated.CallWork(b.x.Rules, &b.x.Params), all)
}

// A transaction's own allowance is the work that it counts towards its block, divided by ownShare.
// Beyond that, all transactions without SQL, including rejected ones, share a pool of block_work
// divided by poolShare. Otherwise a single row could cost as much as an entire block.
const ownShare, poolShare = 2, 2

// allowance holds the limits of a transaction without SQL, on its constraints and on their function
// calls.
type allowance struct {
	own, limit  int64 // limit is 0 for other transactions
	rows, calls int64 // initial values of Budget and Calls
}

// limitToPool limits a transaction without SQL to its own allowance plus the remainder of the pool.
func (b *blockExecutor) limitToPool(t *tx.Tx) (a allowance) {
	if !b.x.Rules.Supports(feature.DeclaredWork) || t.Declared != 0 {
		return a
	}
	a.own = b.ownAllowance(t)
	a.limit = a.own + max(0, b.pool()-b.poolUsed)
	a.rows, a.calls = min(b.s.Budget.Left, a.limit), min(b.s.Calls.Left, a.limit)
	b.s.Budget.Left, b.s.Calls.Left = a.rows, a.calls
	return a
}

// chargePool charges the pool for the work that a transaction used beyond its own allowance.
func (b *blockExecutor) chargePool(a allowance) {
	if a.limit == 0 {
		return
	}
	took := a.rows - b.s.Budget.Left
	if b.x.Rules.Has(legacy.UnmeteredBytes) { // otherwise the budget has paid for the calls
		took += a.calls - b.s.Calls.Left
	}
	b.poolUsed += max(0, took-a.own)
}

// chargePadding charges for the columns that are added to a batch with an older schema version,
// before their memory is allocated.
func (b *blockExecutor) chargePadding(def *catalog.Relation, in *tx.Batch) *tx.Reject {
	size, rows := engine.FillBytes(def, in.SchemaVersion), int64(in.Rows)
	if b.s.Budget.Meters() { // a NULL takes one bit in the payload, but a full value once decoded
		types := b.s.Relation(def.ID).Types
		b.s.Budget.Charge(int64(len(types)/4), rows*(size+batch.FixedBytes(types)))
		return nil
	}
	if size >= 1<<10 && !b.s.Budget.Take(table.KiBWork*(size>>10)*rows) {
		return table.BudgetExceeded()
	}
	return nil
}

// checkOverrun returns a rejection if the transaction exceeded its declared or allowed work. That
// takes precedence over any other error at the point where it stopped.
func (b *blockExecutor) checkOverrun(t *tx.Tx, a allowance) *tx.Reject {
	if b.x.Rules.Has(legacy.UnmeteredBytes) {
		return b.legacyCheckOverrun(t, a)
	}
	if !b.s.Budget.Gone() {
		return nil
	}
	rej := overrun(t, a.rows, b.bodyLimit(t),
		"Send fewer rows in each batch, or raise block_work by a vote.")
	if t.Declared > b.x.Params.BlockWork/2 { // with less, the client declares more and tries again
		for _, op := range t.Header.GetOperations() {
			rej.Hint = cmp.Or(rej.Hint, ddl.WorkHint(op.GetStatement().GetSql()))
		}
	}
	return rej
}

// overrun returns the rejection for a transaction that has used up its initial work. limit is what
// it would get in an empty block, and hint is for the case that this is too little.
func overrun(t *tx.Tx, initial, limit int64, hint string) *tx.Reject {
	switch {
	case t.Declared != 0:
		return tx.Rejectf(tx.CodeBlockWork,
			"the transaction needs more than the %d units of work that it declares", t.Declared)
	case initial < limit:
		rej := tx.RejectSQL(tx.StateCrowded,
			"the rows and their constraints need more work than the block has left")
		rej.Hint = "Send the rows again."
		return rej
	}
	rej := tx.RejectSQL("54000", fmt.Sprintf(
		"the rows and their constraints need more than %d units of work, the limit", initial))
	rej.Hint = hint
	return rej
}
