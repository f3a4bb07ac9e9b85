package ddl

import (
	"slices"

	"weir/app/replicated"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// noteNamed records in Uses the relations that a materialized view's query names directly, if it
// also names a plain view. Inputs alone does not show whose privileges an input is read with;
// see sysunits.Readers.
func (d *Runner) noteNamed(def *catalog.Relation, p plan.Node) {
	if d.s.X.Rules.Has(legacy.ViewsBypassPrivileges) || len(def.Uses) == 0 {
		return
	}
	var named []uint32
	indirect := map[uint32]bool{}
	for _, r := range plan.Readings(p) {
		if r.By == "" {
			named = append(named, r.Relation)
		} else {
			indirect[r.Relation] = true
		}
	}
	// An unused WITH query names a view without reading it.
	if len(indirect) == 0 && !usesPlainView(d.s.Catalog(), def) {
		return
	}
	for _, id := range def.Uses { // types, and plain views that read nothing
		if !indirect[id] {
			named = append(named, id)
		}
	}
	slices.Sort(named)
	def.Uses = slices.Compact(named)
}

func usesPlainView(cat *catalog.Catalog, def *catalog.Relation) bool {
	return slices.ContainsFunc(def.Uses, func(id uint32) bool {
		r := cat.ByID(id)
		return r != nil && r.Kind == catalog.PlainView
	})
}

// mayFollow checks that the signer may give a plain view the new body of a function. That of a
// table function reads with the privileges of the view's owner, so it is part of the view's query.
func (d *Runner) mayFollow(view *catalog.Relation, f *catalog.Function) *tx.Reject {
	old := d.s.Catalog().ByID(view.ID)
	if f.Kind() != catalog.TableFunction || old.PlanHash == view.PlanHash {
		return nil
	}
	return d.s.MayOwn(old)
}

// The price of the checks after a change of privileges, which run up to three times.
const regrantPasses, regrantLookupWork = 8, 2

// ChargeRegrants charges for Unauthorized and AffectedViews. Those run when the transaction can no
// longer fail, so this measures their cost in a dry run.
func ChargeRegrants(s *writeset.State, changed []uint32) {
	if len(changed) > 0 && s.Budget.Meters() {
		s.ChargeCatalog(regrantPasses)
		unauthorized(s, changed, s.Budget)
		affectedViews(s, changed, nil, s.Budget)
	}
}

// Unauthorized returns the materialized views that must be suspended after the privileges, owners
// or queries of the changed relations were modified. These are the downstream views whose owners
// may no longer read their inputs, in dependency order. It reads the state as of the end of the
// transaction, so a REVOKE followed by a GRANT suspends nothing.
func Unauthorized(s *writeset.State, changed []uint32) []uint32 {
	return unauthorized(s, changed, nil)
}

func unauthorized(s *writeset.State, changed []uint32, budget *batch.Budget) (out []uint32) {
	if s.X.Rules.Has(legacy.ViewsBypassPrivileges) || len(changed) == 0 {
		return nil
	}
	now, next := s.Catalog(), s.Catalog().Next()
	changed = append(replacedAbove(s, changed), changed...)
	for _, cat := range slices.Compact([]*catalog.Catalog{now, next}) {
		owners := newRechecker(s, cat, budget, recheckWork)
		for _, v := range downstreamViews(cat, changed) {
			if cat != next && now.ByID(catalog.SuccessorOf(v.ID)) != nil && !runsOldQuery(s.X, v.ID) {
				continue
			}
			var rej *tx.Reject
			if !owners.run(v, func(r *sysunits.Readers) { rej = writeset.Refusal(r.CheckOwner(v)) }) ||
				rej != nil {
				out = append(out, v.ID)
			}
		}
	}
	return out
}

// runsOldQuery reports whether the old query of a replaced view runs, or may continue.
func runsOldQuery(x *replicated.State, view uint32) bool {
	st, _ := x.StatusOf(view)
	return st.State == catalog.Live ||
		!x.Rules.Has(legacy.ReplacementStalls) && (x.Running(view) || st.Watermark != nil)
}

// replacedAbove returns the views with a successor of which either query depends on the changed
// relations. Both queries continue together, so the privileges of both must be checked.
func replacedAbove(s *writeset.State, changed []uint32) (out []uint32) {
	if s.X.Rules.Has(legacy.ReplacementStalls) {
		return nil
	}
	now, next := s.Catalog(), s.Catalog().Next()
	if now == next {
		return nil
	}
	for _, v := range append(downstreamViews(now, changed), downstreamViews(next, changed)...) {
		if now.ByID(catalog.SuccessorOf(v.ID)) != nil {
			out = append(out, v.ID)
		}
	}
	return out
}

// Authorized returns the views downstream of the changed relations that are not among unauthorized,
// which is the result of Unauthorized.
func Authorized(s *writeset.State, changed, unauthorized []uint32) (out []uint32) {
	unauthorized = slices.Sorted(slices.Values(unauthorized))
	for _, v := range downstreamViews(s.Catalog(), append(replacedAbove(s, changed), changed...)) {
		if _, found := slices.BinarySearch(unauthorized, v.ID); !found {
			out = append(out, v.ID)
		}
	}
	return out
}

// downstreamViews returns the materialized views that are among ids or read one of them, directly
// or indirectly, in dependency order.
func downstreamViews(cat *catalog.Catalog, ids []uint32) (out []*catalog.Relation) {
	below := map[uint32]bool{}
	for _, id := range ids {
		below[id] = true
	}
	isBelow := func(id uint32) bool { return below[id] }
	all, _ := cat.InOrder()
	for _, r := range all {
		if below[r.ID] || below[r.Of] || slices.ContainsFunc(r.Inputs, isBelow) ||
			slices.ContainsFunc(r.Uses, isBelow) {
			if below[r.ID] = true; r.Kind == catalog.View {
				out = append(out, r)
			}
		}
	}
	return out
}

// AffectedViews returns a notice for each view that is affected by privilege changes on the changed
// relations. stopped lists the results of Unauthorized that were not already suspended for that
// reason.
func AffectedViews(s *writeset.State, changed, stopped []uint32) []tx.Notice {
	return affectedViews(s, changed, stopped, nil)
}

func affectedViews(
	s *writeset.State, changed, stopped []uint32, budget *batch.Budget,
) (out []tx.Notice) {
	if s.X.Rules.Has(legacy.ViewsBypassPrivileges) || len(changed) == 0 {
		return nil
	}
	cat := s.Catalog()
	owners := newRechecker(s, cat, budget, noticeWork)
	affected := map[uint32]bool{}
	isAffected := func(id uint32) bool { return affected[id] }
	for _, id := range stopped {
		affected[id] = true
	}
	notify := func(r *catalog.Relation, kind, state string) {
		affected[r.ID] = true
		out = append(out, tx.Notice{
			SQLState: "00000",
			Message:  kind + " " + cat.Describe(r) + " " + state,
		})
	}
	below := map[uint32]bool{}
	for _, id := range changed {
		below[id] = true
	}
	all, _ := cat.InOrder()
	for _, r := range all {
		switch {
		case r.Kind == catalog.View && affected[r.ID]:
			notify(r, "materialized view", "is suspended: "+replicated.ReasonRevoked)
		case r.Kind == catalog.View && slices.ContainsFunc(r.Inputs, isAffected):
			notify(r, "materialized view", "is suspended with its input")
		case r.Kind != catalog.PlainView:
			affected[r.ID], below[r.ID] = affected[r.Of], below[r.ID] || below[r.Of]
		case slices.ContainsFunc(r.Uses, isAffected), unreadable(owners, r, below):
			notify(r, "view", "cannot be read any more")
		}
	}
	return out
}

// unreadable reports whether the owner of a plain view lacks SELECT on one of the changed relations
// that the view names.
func unreadable(owners *rechecker, view *catalog.Relation, changed map[uint32]bool) (lacks bool) {
	if view.Invoker() || !slices.ContainsFunc(view.Uses, func(id uint32) bool { return changed[id] }) {
		return false
	}
	return owners.run(view, func(r *sysunits.Readers) {
		lacks = slices.ContainsFunc(view.Uses, func(id uint32) bool {
			return changed[id] && r.Check(view.Owner, []plan.Reading{r.UnderPolicies(id, view.Owner)}) != nil
		})
	}) && lacks
}
