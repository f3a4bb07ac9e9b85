package ddl

import (
	"slices"

	"weir/app/joint"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/policy"
	"weir/stream/sql"
)

// Eviction is the statement with which a script removes the dependents that are in its way. It
// needs no ownership, so no text stands for it. Its lists are in ascending order.
type Eviction struct {
	sql.Drop
	// Dropped lists views and functions with all their dependents. The tables among those stay.
	Dropped []uint32
	// Detached lists tables and materialized views that stay, but stop depending on Causes.
	Detached, Causes []uint32
}

func among(sorted []uint32) func(uint32) bool {
	return func(id uint32) bool {
		_, found := slices.BinarySearch(sorted, id)
		return found
	}
}

func (d *Runner) evict(s *Eviction) *tx.Reject {
	dropped := among(s.Dropped)
	goes := func(id uint32) bool { return dropped(id) && !d.before.Object(id).Data() }
	all := slices.Concat(s.Dropped, s.Detached)
	slices.Sort(all)
	for _, id := range slices.Compact(all) {
		lost := goes
		if among(s.Detached)(id) {
			lost = func(id uint32) bool { return goes(id) || among(s.Causes)(id) }
		}
		var rej *tx.Reject
		d.s.ChargeCatalog(1)
		switch o := d.before.Object(id); {
		case o.Data():
			rej = d.detachTable(o.Relation, lost)
		case !goes(id):
			rej = d.detachAndSuspend(o.Relation, lost)
		case o.Function != nil:
			d.dropFunction(o.Function)
			d.warnEvicted(o, "is dropped")
		default:
			rej = d.removeWithUsers(o.Relation)
			d.warnEvicted(o, "is dropped")
		}
		if rej != nil {
			return rej
		}
	}
	return nil
}

func (d *Runner) warnEvicted(o catalog.Object, outcome string) {
	d.Notices = append(d.Notices, tx.Notice{
		SQLState: "01000",
		Message:  joint.Describe(d.before, o) + " is in the way of the script, and " + outcome,
	})
}

// removeWithUsers drops a view, unless it has already gone with another.
func (d *Runner) removeWithUsers(view *catalog.Relation) *tx.Reject {
	cat := d.s.Catalog()
	if cat.ByID(view.ID) == nil {
		return nil
	}
	for _, r := range slices.Concat(cat.Next().Users(view.ID), cat.Users(view.ID)) {
		if rej := d.removeWithUsers(r); rej != nil {
			return rej
		}
	}
	return d.remove(view.ID)
}

// detachAndSuspend keeps a materialized view with its state. Its plan has copies of definitions
// that are about to change, so it continues only if its owner resumes it.
func (d *Runner) detachAndSuspend(v *catalog.Relation, lost func(uint32) bool) *tx.Reject {
	if next := d.detachedFrom(v, lost); next != nil && d.checkNoSuccessor(v) == nil {
		if rej := d.change(next); rej != nil {
			return rej
		}
		d.Regranted = append(d.Regranted, v.ID) // it now reads with its owner's privileges alone
	}
	d.warnEvicted(catalog.Object{Relation: v}, "is suspended until its owner replaces or resumes it")
	if d.suspended(v) {
		return nil
	}
	above := d.s.Catalog().Next().Dependents(v.ID)
	d.noteHalted(true, append(above, v)...)
	d.addStep(func(b Block) { b.Halt(v.ID, replicated.ReasonGoverned) })
	return d.s.PaySuspension(v, above)
}

// detachTable removes the foreign keys and triggers of a table that need a lost object. Such a
// policy allows no rows from now on, since dropping it could show some.
func (d *Runner) detachTable(t *catalog.Relation, lost func(uint32) bool) *tx.Reject {
	next, triggers, security := *t, t.Triggers(), t.RowSecurity()
	next.References = slices.DeleteFunc(slices.Clone(t.References),
		func(f catalog.Reference) bool { return lost(f.Parent) })
	kept := slices.DeleteFunc(slices.Clone(triggers), func(g catalog.Trigger) bool {
		return lost(g.Function) || slices.ContainsFunc(g.Uses, lost)
	})
	next.SetTriggers(kept)
	changed := len(next.References) < len(t.References) || len(kept) < len(triggers)
	for i, p := range security.Policies {
		if slices.ContainsFunc(p.Queries(), func(q *catalog.PolicyQuery) bool {
			return slices.ContainsFunc(q.Uses(), lost)
		}) {
			security.Policies[i], changed = policy.Closed(p), true
			next.Options = next.Options.With(catalog.OptionRowSecurity, security.Encode())
		}
	}
	if !changed {
		return nil
	}
	next.Version++
	d.warnEvicted(catalog.Object{Relation: t},
		"loses the foreign keys, triggers and policy conditions that are the cause")
	return d.change(&next)
}
