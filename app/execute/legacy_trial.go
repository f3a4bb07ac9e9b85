package execute

import (
	"maps"
	"slices"

	"weir/app/joint"
	"weir/app/members"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/ledger"
	"weir/stream/catalog"
)

// This file preserves legacy.TrialRevealsRows.

// legacyPlan tries a script on all rows. Whether it fails, and the SQLSTATE, are replicated.
func (x *voteExecutor) legacyPlan(sc *members.Script) (joint.Dependencies, *tx.Reject) {
	s, screen := x.b.s, &writeset.Screen{Opened: map[ledger.Unit]bool{}}
	mark := s.Mark()
	r := x.b.newScriptRun(x.t, sc)
	r.planning = true
	var used map[uint32]bool
	dependencies, rej := func() (joint.Dependencies, *tx.Reject) {
		defer s.UseScreen(screen)()
		defer s.Undo(mark)
		used = s.CollectUsed()
		return r.run()
	}()
	if rej == nil || r.unbound {
		return dependencies, rej
	}
	ids := slices.Concat(r.named, r.last, slices.Sorted(maps.Keys(used)))
	if slices.ContainsFunc(slices.Compact(slices.Sorted(slices.Values(ids))), func(id uint32) bool {
		def := s.Catalog().ByID(id)
		return def != nil && def.Kind != catalog.Enum && def.Sequence == nil &&
			(!s.Reads(def) || s.MayReadAll(id) != nil)
	}) && rej.Raised {
		rej.SQLState = "P0001"
	}
	hidden, _ := s.HiddenFromRole(screen.Opened)
	return nil, r.conceal(rej, hidden)
}
