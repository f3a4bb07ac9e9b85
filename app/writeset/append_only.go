package writeset

import (
	"weir/app/joint"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/catalog"
)

// Unseal exempts the statements that a built-in operation stands for from CheckAppendOnly, until
// restore is called. They also read views without their failed rows. Triggers get neither right.
func (s *State) Unseal() (restore func()) {
	s.unsealed = true
	return func() { s.unsealed = false }
}

// Unsealed reports whether Unseal applies to the current statement.
func (s *State) Unsealed() bool { return s.unsealed && !s.code.running }

// CheckAppendOnly rejects a write that an append-only table does not take.
func (s *State) CheckAppendOnly(def *catalog.Relation, onlyInserts bool) *tx.Reject {
	switch {
	case !def.Final() || s.Unsealed():
		return nil
	case !onlyInserts:
		return joint.FinalRows(def, "have rows updated or deleted")
	case joint.HoldsClosedPeriods(s.Catalog(), def):
		return tx.RejectSQL("42809", txt.Sprintf("only close_period can write to %q", def.Name))
	}
	return nil
}
