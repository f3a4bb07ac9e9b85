package session

import (
	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/volatile"
	"weir/stream/sql"
)

// Programs order rows by their ids, so the numbers that one node gives must ascend. Validators
// give a statement outside of a block the numbers behind all leases. So while a lease lasts, such a
// statement takes its numbers from it where it can; where it has not, the rest of the lease goes.

// Serves reports whether a statement inserts VALUES with numbers of a sequence that has a lease.
func (r *Room) Serves(stmt sql.Statement) (leased bool) {
	st, ok := stmt.(*sql.Insert)
	if !ok || !st.Draws || len(st.Rows) == 0 {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, e := range st.Rows[0] {
		eachSequence(e, func(id uint32) { leased = leased || r.of[id] != nil && len(r.of[id].left) > 0 })
	}
	return leased
}

// Passed gives up the leases of sequences from which validators have drawn.
func (r *Room) Passed(list []tx.Drawn) {
	for _, d := range list {
		r.drop(d.Sequence)
	}
}

// Loaded gives up the leases of the sequences that a table's defaults draw from.
func (r *Room) Loaded(def *catalog.Relation) {
	for _, c := range def.Columns {
		if e, _, err := expr.DecodeExpr(c.Default); err == nil {
			eachSequence(e, r.drop)
		}
	}
}

func (r *Room) drop(sequence uint32) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if p := r.of[sequence]; p != nil {
		p.left = nil
	}
}

// eachSequence visits the sequences from which an expression takes a next number.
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
