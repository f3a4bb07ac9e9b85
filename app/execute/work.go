package execute

import (
	"fmt"
	"math"

	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/expr"
)

// What a body with SQL may do is declared, so that a proposal knows the work of a block before it
// runs: see tx.Tx.Declared. State and the order of rows alone decide what counts, so all validators
// reject the same bodies. docs/spec/header.md lists it for version 2, docs/spec/metering.md for
// version 3.

// ChangeWork is how many units of work unique constraints and foreign keys may take in a body
// without SQL, which cannot declare any.
const ChangeWork = 1_000_000

// declared is what the SQL of a body may do; nil if no rule bounds it.
func (b *Block) declared(t *tx.Tx) *batch.Budget {
	if !b.x.Rules.DeclaredWork {
		return nil
	}
	left := int64(min(t.Declared, math.MaxInt64))
	switch {
	case !b.x.Rules.MeteredExecution && left == 0: // it has no SQL
		left = ChangeWork
	case left == 0:
		left = b.bodyLimit(t)
	case b.x.Rules.MeteredExecution:
		left += b.own(t) // rows beside the SQL pay for themselves
	}
	return &batch.Budget{Left: left}
}

// withinBudget runs the operations of a body. Under metered execution the first charge that its
// budget cannot pay ends them, wherever that is.
func (b *Block) withinBudget(run func() *tx.Reject) (rej *tx.Reject) {
	budget := b.s.Budget
	if budget == nil || !b.x.Rules.MeteredExecution {
		return run()
	}
	had := budget.Left
	budget.Meter().Abort = true
	if b.s.Calls != nil {
		b.s.Calls.Left = min(b.s.Calls.Left, b.s.CallsLeft())
	}
	defer func() {
		budget.Left, budget.Metered = budget.Remaining(), false // applying cannot stop half-way
		b.txWork += uint64(had - budget.Left)
		switch p := recover().(type) {
		case nil:
		case batch.Exhausted:
			budget.Spent, rej = true, table.Overworked()
		default:
			panic(p)
		}
	}()
	return run()
}

// bodyLimit is the most that a metered body without SQL may do: what it has as the first of a
// block.
func (b *Block) bodyLimit(t *tx.Tx) int64 { return b.own(t) + b.pool() }

// pool is what all bodies without SQL of a block may do together beyond their own.
func (b *Block) pool() int64 {
	if b.x.Rules.MeteredExecution {
		return int64(b.x.Params.BlockWork / poolShare)
	}
	return int64(b.x.Params.BlockWork)
}

// own is what the rows of a body may do without drawing on what the block has left.
func (b *Block) own(t *tx.Tx) int64 {
	if b.x.Rules.MeteredExecution {
		return int64(t.Work()-t.Declared)/ownShare + table.KiBWork*int64(t.Unpacked>>10)
	}
	return OwnWork*int64(t.Work()) + table.KiBWork*int64(t.Unpacked>>10)
}

// meter counts the calls of functions that a body makes. Those of SQL are a part of what it has
// declared.
func (b *Block) meter(t *tx.Tx) *expr.Meter {
	all := int64(replicated.BodyCalls)
	if b.s.Budget != nil && hasStatement(t) {
		all = b.s.Budget.Left
	}
	return b.s.NewCalls(replicated.CallWork(b.x.Rules, &b.x.Params), all)
}

// OwnWork is how many units a body without SQL may take for each one that it counts in its block.
// For more, all such bodies of a block have block_work together, also those that are refused: a
// body of one row must not cost what a whole block may.
const OwnWork = 16

// ownShare replaces OwnWork under metered execution, where a row of a table counts tx.TableRowWork
// in its block: a body owns what it counts, divided by this. poolShare divides block_work likewise.
const ownShare, poolShare = 2, 2

// allowance is what a body without SQL may do: so much for its constraints, and for their calls.
type allowance struct {
	own, most   int64 // most is 0 for other bodies
	rows, calls int64 // what Budget and Calls began with
}

// allow bounds a body without SQL by what its block has left.
func (b *Block) allow(t *tx.Tx) (a allowance) {
	if !b.x.Rules.DeclaredWork || t.Declared != 0 {
		return a
	}
	a.own = b.own(t)
	a.most = a.own + max(0, b.pool()-b.drawn)
	a.rows, a.calls = min(b.s.Budget.Left, a.most), min(b.s.Calls.Left, a.most)
	b.s.Budget.Left, b.s.Calls.Left = a.rows, a.calls
	return a
}

// drawOn counts for the block what a body has taken beyond its own.
func (b *Block) drawOn(a allowance) {
	if a.most == 0 {
		return
	}
	took := a.rows - b.s.Budget.Left
	if !b.x.Rules.MeteredExecution { // under which calls have been paid from the budget
		took += a.calls - b.s.Calls.Left
	}
	b.drawn += max(0, took-a.own)
}

// payFills pays for the columns that a batch of an older schema version is to get, before they take
// the memory.
func (b *Block) payFills(def *catalog.Relation, in *tx.Batch) *tx.Reject {
	size, rows := engine.FillBytes(def, in.SchemaVersion), int64(in.Rows)
	if b.s.Budget.Meters() { // a NULL takes a bit of the payload, but a whole value once decoded
		types := b.s.Relation(def.ID).Types
		b.s.Budget.Charge(int64(len(types)/4), rows*(size+batch.FixedBytes(types)))
		return nil
	}
	if size >= 1<<10 && !b.s.Budget.Take(table.KiBWork*(size>>10)*rows) {
		return table.Overworked()
	}
	return nil
}

// overdone refuses a body that needs more work than it has declared or may do, whatever it met
// where it stopped; nil: it does not.
func (b *Block) overdone(t *tx.Tx, a allowance) *tx.Reject {
	gone, had := b.s.Budget.Gone(), a.rows
	most := min(ChangeWork, a.own+b.pool())
	if b.x.Rules.MeteredExecution {
		most = b.bodyLimit(t)
	} else if !gone && a.most != 0 && a.calls < replicated.BodyCalls {
		gone, had = b.s.Calls.Out(), a.calls
	}
	switch {
	case !gone:
		return nil
	case t.Declared != 0:
		return tx.Rejectf(tx.CodeBlockWork,
			"the transaction needs more than the %d units of work that it declares", t.Declared)
	case had < most:
		rej := tx.RejectSQL(tx.StateCrowded,
			"the rows and their constraints need more work than the block has left")
		rej.Hint = "Send the rows again."
		return rej
	}
	rej := tx.RejectSQL("54000", fmt.Sprintf(
		"the rows and their constraints need more than %d units of work, the limit", had))
	if b.x.Rules.MeteredExecution {
		rej.Hint = "Send fewer rows in each batch, or raise block_work by a vote."
	}
	return rej
}
