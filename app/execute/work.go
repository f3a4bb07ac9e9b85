package execute

import (
	"fmt"
	"math"

	"weir/app/agreed"
	"weir/app/table"
	"weir/app/tx"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/expr"
)

// What a body with SQL may do is declared, so that a proposal knows the work of a block before
// anybody does it: see tx.Tx.Declared. It counts
//
//   - rows that statements read, rows that leave an operator of their queries, entries of tables
//     that they put or remove, each once more for every full KiB
//   - parts of expressions that are bound, and relations of the catalog that DDL copies, by tens
//   - calls of functions, those of constants while a statement is bound
//
// State and the order of rows alone decide it, so all validators refuse the same bodies.

// ChangeWork is how many units of work unique constraints and foreign keys may take in a body
// without SQL, which cannot declare any.
const ChangeWork = 1_000_000

// declared is what the SQL of a body may do; nil if no rule bounds it.
func (b *Block) declared(t *tx.Tx) *batch.Budget {
	if !b.x.Rules.DeclaredWork {
		return nil
	}
	if t.Declared == 0 { // it has no SQL
		return &batch.Budget{Left: ChangeWork}
	}
	return &batch.Budget{Left: int64(min(t.Declared, math.MaxInt64))}
}

// meter counts the calls of functions that a body makes. Those of SQL are a part of what it has
// declared.
func (b *Block) meter(t *tx.Tx) *expr.Meter {
	all := int64(agreed.BodyCalls)
	if b.s.Budget != nil && hasStatement(t) {
		all = b.s.Budget.Left
	}
	return expr.NewMeter(agreed.CallWork(b.x.Rules, &b.x.Params), all).
		WithPatterns(b.x.Rules.MeteredPatterns)
}

// OwnWork is how many units a body without SQL may take for each one that it counts in its block.
// For more, all such bodies of a block have block_work together, also those that are refused: a
// body of one row must not cost what a whole block may.
const OwnWork = 16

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
	a.own = OwnWork*int64(t.Work()) + table.KiBWork*int64(t.Unpacked>>10)
	a.most = a.own + max(0, int64(b.x.Params.BlockWork)-b.drawn)
	a.rows, a.calls = min(b.s.Budget.Left, a.most), min(b.s.Calls.Left, a.most)
	b.s.Budget.Left, b.s.Calls.Left = a.rows, a.calls
	return a
}

// drawOn counts for the block what a body has taken beyond its own.
func (b *Block) drawOn(a allowance) {
	if a.most == 0 {
		return
	}
	took := a.rows - b.s.Budget.Left + a.calls - b.s.Calls.Left
	b.drawn += max(0, took-a.own)
}

// payFills pays for the columns that a batch of an older schema version is to get, before they take
// the memory.
func (b *Block) payFills(def *catalog.Relation, in *tx.Batch) *tx.Reject {
	size := 0
	for i := range def.Columns {
		if c := &def.Columns[i]; c.Since > in.SchemaVersion {
			size += len(c.Fill)
		}
	}
	if size >= 1<<10 && !b.s.Budget.Take(table.KiBWork*int64(size>>10)*int64(in.Rows)) {
		return table.Overworked()
	}
	return nil
}

// overdone refuses a body that needs more work than it has declared or may do, whatever it met
// where it stopped; nil: it does not.
func (b *Block) overdone(t *tx.Tx, a allowance) *tx.Reject {
	gone, had := b.s.Budget.Gone(), a.rows
	if !gone && a.most != 0 && a.calls < agreed.BodyCalls {
		gone, had = b.s.Calls.Out(), a.calls
	}
	switch {
	case !gone:
		return nil
	case t.Declared != 0:
		return tx.Rejectf(tx.CodeBlockWork,
			"the transaction needs more than the %d units of work that it declares", t.Declared)
	case had < min(ChangeWork, a.own+int64(b.x.Params.BlockWork)):
		rej := tx.RejectSQL("53000",
			"the rows and their constraints need more work than the block has left")
		rej.Hint = "Send the rows again."
		return rej
	}
	return tx.RejectSQL("54000", fmt.Sprintf(
		"the rows and their constraints need more than %d units of work, the limit", had))
}
