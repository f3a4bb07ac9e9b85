package execute

import (
	"fmt"
	"math"

	"weir/app/agreed"
	"weir/app/tx"
	"weir/stream/batch"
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
	if !b.x.Rules.DeclaredWork || t.Stage != nil {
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
	return expr.NewMeter(agreed.CallWork(b.x.Rules, &b.x.Params), all)
}

// overdone refuses a body that needs more work than it has declared, whatever it met where it
// stopped.
func overdone(t *tx.Tx) *tx.Reject {
	if t.Declared == 0 {
		return tx.RejectSQL("54000", fmt.Sprintf(
			"the constraints of the rows need more than %d units of work, the limit", ChangeWork))
	}
	return tx.Rejectf(tx.CodeBlockWork,
		"the transaction needs more than the %d units of work that it declares", t.Declared)
}
