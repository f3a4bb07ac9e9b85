package writeset

import (
	"encoding/binary"
	"slices"

	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/txt"
	"weir/ledger"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// Staging diverts the writes of statements from the rows, indexes and constraints of tables, for a
// transaction that takes several blocks; see dml.RunStaged. The statements see the patches that its
// earlier steps have left. Like a Screen, it works on units, so no statement can bypass it. The
// counters in system units advance as usual.
type Staging struct {
	// PatchOf returns the patch of a unit, or nil.
	PatchOf func(u ledger.Unit) *replicated.Overlay
	// Units lists the units that have been opened, in order.
	Units []*StagedUnit
	// Checking is set while a constraint is checked, which does not count as a use by a routine.
	Checking bool

	byUnit map[ledger.Unit]*StagedUnit
}

// StagedUnit is what statements have done with a unit.
type StagedUnit struct {
	replicated.Patched
	Unit    ledger.Unit
	Writes  *replicated.Overlay // may be nil
	Routine bool                // a routine has opened it
}

// staged is set in the id of the unit whose overlay takes the writes for another. No storage id has
// it.
const staged = 1 << 59

// Stage puts a Staging in place until remove is called.
func (s *State) Stage(st *Staging) (remove func()) {
	first := len(s.order)
	s.Staging, st.byUnit = st, map[ledger.Unit]*StagedUnit{}
	return func() {
		s.Staging = nil
		s.forgetOverlays(first, staged)
	}
}

// forgetOverlays removes the overlays, from a position on, of the units whose ids have a bit.
func (s *State) forgetOverlays(first int, bit uint64) {
	for i := len(s.order) - 1; i >= first; i-- {
		if u := s.units[i]; u.ID()&bit != 0 {
			delete(s.overlays, u)
			s.order, s.units = slices.Delete(s.order, i, i+1), slices.Delete(s.units, i, i+1)
		}
	}
}

// stagedUnit opens a unit under the current Staging. It returns nil if the unit is not diverted.
func (s *State) stagedUnit(u ledger.Unit) *StagedUnit {
	st := s.Staging
	if st == nil ||
		u[0] != units.KindRows && u[0] != units.KindIndex && u[0] != units.KindConstraint {
		return nil
	}
	binary.BigEndian.PutUint64(u[1:], u.ID()&^staged)
	one := st.byUnit[u]
	if one == nil {
		s.Staging = nil
		defer func() { s.Staging = st }() // also if the budget runs out
		one = &StagedUnit{Unit: u, Patched: replicated.Patched{Base: s.Overlay(u), Patch: st.PatchOf(u)}}
		st.byUnit[u], st.Units = one, append(st.Units, one)
	}
	one.Routine = one.Routine || !st.Checking && s.InRoutine()
	return one
}

// pass returns the unit whose overlay stands for u.
func (s *State) pass(u ledger.Unit) ledger.Unit {
	if u = s.screen.pass(u); s.Staging != nil && s.stagedUnit(u) != nil {
		binary.BigEndian.PutUint64(u[1:], u.ID()|staged)
	}
	return u
}

// NotStaged returns the rejection for what a Staging cannot do.
func NotStaged(reason string) *tx.Reject {
	rej := tx.RejectSQL("54000",
		"the statement is too large for one block, and cannot be spread over several")
	rej.Detail, rej.Hint = reason, "Change fewer rows at a time, for example by ranges of the key."
	return rej
}

// checkStagedReads rejects a plan that reads anything but user tables under a Staging, since only
// those tell whether they have changed meanwhile.
func (s *State) checkStagedReads(p plan.Node) *tx.Reject {
	if s.Staging == nil {
		return nil
	}
	for _, id := range plan.Inputs(p) {
		if def := s.Catalog().ByID(id); def != nil && (def.Kind != catalog.Table || def.System()) {
			return NotStaged("It reads " + txt.Quote(def.Name) + ", which is not a user table.")
		}
	}
	return nil
}
