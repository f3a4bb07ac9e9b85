package session

import (
	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/volatile"
	"weir/stream/sql"
)

// Clients order rows by their IDs, so the sequence values from one node must ascend. For a write
// outside a transaction, validators generate values above all leases. While the node has cached
// values, such a write therefore uses the cache if it can. If it cannot, the rest of the cached
// values are discarded.

// Covers reports whether a statement is an INSERT ... VALUES that uses a sequence with cached
// values.
func (r *SequenceCache) Covers(stmt sql.Statement) (leased bool) {
	st, ok := stmt.(*sql.Insert)
	if !ok || !st.Draws || len(st.Rows) == 0 {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, e := range st.Rows[0] {
		eachSequence(e, func(id uint32) {
			leased = leased ||
				r.sequences[id] != nil && len(r.sequences[id].left) > 0
		})
	}
	return leased
}

// DiscardPassed discards the cached values of sequences from which validators have generated later
// values.
func (r *SequenceCache) DiscardPassed(list []tx.Drawn) {
	for _, d := range list {
		r.drop(d.Sequence)
	}
}

// DiscardForTable discards the cached values of the sequences that a table's defaults use.
func (r *SequenceCache) DiscardForTable(def *catalog.Relation) { eachDefaultSequence(def, r.drop) }

func eachDefaultSequence(def *catalog.Relation, visit func(sequence uint32)) {
	for _, c := range def.Columns {
		if e, _, err := expr.DecodeExpr(c.Default); err == nil {
			eachSequence(e, visit)
		}
	}
}

func (r *SequenceCache) drop(sequence uint32) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if p := r.sequences[sequence]; p != nil {
		p.left = nil
	}
}

// eachSequence calls visit for each sequence on which an expression calls nextval.
func eachSequence(e expr.Expr, visit func(id uint32)) {
	expr.Walk(e, func(e expr.Expr) bool {
		if c, ok := e.(*expr.Call); ok && c.Fn == volatile.Next {
			if id, ok := c.Args[0].(expr.Const); ok {
				visit(uint32(id.D.I))
			}
		}
		return true
	})
}
