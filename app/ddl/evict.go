package ddl

import (
	"crypto/sha256"
	"slices"
	"strings"

	"weir/app/joint"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/sqlquote"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/policy"
	"weir/stream/sql"
)

// Eviction is the statement with which a script removes the dependents that are in its way. It
// needs no ownership, so no text stands for it. Its lists are in ascending order. Others choose how
// long they are, so it takes a fixed number of passes over the catalog.
type Eviction struct {
	sql.Drop
	// Dropped lists views and functions with all their dependents. The tables among those stay, and
	// the materialized views are severed.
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
	var changed, gone, suspended, severed []*catalog.Relation
	var functions []*catalog.Function
	for _, id := range slices.Compact(all) {
		lost := goes
		if among(s.Detached)(id) {
			lost = func(id uint32) bool { return goes(id) || among(s.Causes)(id) }
		}
		o, outcome := d.before.Object(id), "is dropped"
		switch r := o.Relation; {
		case o.Data():
			next := detachedTable(r, lost)
			if next == nil {
				continue
			}
			changed = append(changed, next)
			outcome = "loses the foreign keys, triggers and policy conditions that are the cause"
		case !goes(id): // its plan has copies of what is about to change
			if next := d.detachedFrom(r, lost); next != nil && d.checkNoSuccessor(r) == nil {
				changed = append(changed, next)
				d.Regranted = append(d.Regranted, id) // it now reads with its owner's privileges alone
			}
			suspended = append(suspended, r)
			outcome = "is suspended until its owner replaces or resumes it"
		case r == nil:
			functions = append(functions, o.Function)
		case r.Kind == catalog.View:
			severed = append(severed, severedView(r))
			outcome = "loses its query, but keeps its rows"
		default:
			gone = append(gone, r)
		}
		d.Notices = append(d.Notices, tx.Notice{
			SQLState: "01000",
			Message:  joint.Describe(d.before, o) + " is in the way of the script, and " + outcome,
		})
	}
	d.sever(severed)
	d.rewrite(changed, gone)
	d.dropAll(functions)
	d.suspendAll(suspended)
	return nil
}

// rewrite stages the next definitions of relations that keep their names, and drops plain views.
func (d *Runner) rewrite(changed, dropped []*catalog.Relation) {
	for _, def := range changed {
		dropOrphanedComments(def)
	}
	changed = d.s.Define().Rewrite(changed, dropped)
	d.s.Rewritten(changed, dropped)
	d.addStep(func(b Block) {
		for _, def := range changed {
			b.Redefine(def)
		}
		for _, def := range dropped {
			b.Forget(def)
		}
	})
}

// dropAll is dropFunction with one copy of the catalog.
func (d *Runner) dropAll(functions []*catalog.Function) {
	cat := d.s.Define()
	for _, f := range functions {
		cat.DropFunction(f.ID)
		d.addStep(func(b Block) {
			d.s.System(units.KindCatalog).Set(units.CatalogKey(f.ID, catalog.LeafFunction), nil)
			d.s.Names().Remove(units.FunctionNames, f.Named(), f.ID)
			b.DropGrants(f.ID)
		})
	}
}

// suspendAll suspends materialized views until their owners resume them.
func (d *Runner) suspendAll(views []*catalog.Relation) {
	stops := map[uint32]bool{}
	for _, v := range slices.DeleteFunc(views, d.suspended) {
		stops[v.ID] = true
		d.addStep(func(b Block) { b.Halt(v.ID, replicated.ReasonGoverned) })
	}
	var halted []*catalog.Relation
	inOrder, _ := d.s.Catalog().Next().InOrder()
	for _, r := range inOrder {
		stopped := func(id uint32) bool { return stops[id] }
		if stops[r.ID] || stops[r.Of] || slices.ContainsFunc(r.Inputs, stopped) {
			stops[r.ID], halted = true, append(halted, r)
		}
	}
	d.noteHalted(true, halted...)
}

// sever installs the results of severedView. Their indexes and successors go, since those can
// depend on anything too.
func (d *Runner) sever(views []*catalog.Relation) {
	cat, severs := d.s.Define(), map[uint32]bool{}
	var successors []*catalog.Relation
	for _, v := range views {
		if severs[v.ID] = true; d.checkNoSuccessor(v) != nil {
			successors = append(successors, cat.ByID(catalog.SuccessorOf(v.ID)))
		}
	}
	gone := cat.Cancel(successors)
	indexes := slices.DeleteFunc(cat.Indexes(0), func(x *catalog.Index) bool { return !severs[x.Of] })
	for _, x := range indexes {
		cat.DropIndex(x.ID)
	}
	changed := cat.Rewrite(views, nil)
	d.s.Rewritten(changed, gone)
	d.noteHalted(true, views...)
	d.addStep(func(b Block) {
		for _, r := range slices.Backward(gone) {
			b.Forget(r)
		}
		for _, x := range indexes {
			b.ForgetIndex(x)
		}
		b.Sever(changed)
	})
}

// severedView returns the definition with which a materialized view keeps rows that may be the only
// copy of its totals. Its query has the same columns, and reads nothing.
func severedView(v *catalog.Relation) *catalog.Relation {
	next, empty := v.Severed(), &plan.Values{}
	var list []string
	for _, c := range next.Columns {
		empty.Fields = append(empty.Fields, plan.Field{Name: c.Name, Type: c.Type, Hidden: c.Hidden})
		switch {
		case c.Hidden:
		case c.Type.HoldsRows(): // its type has no name
			list = append(list, "NULL AS "+sqlquote.Ident(c.Name))
		default:
			list = append(list, "NULL::"+c.Type.String()+" AS "+sqlquote.Ident(c.Name))
		}
	}
	next.SQL = "CREATE MATERIALIZED VIEW " + sqlquote.Ident(v.Name) + " AS SELECT " +
		strings.Join(list, ", ") + " WHERE false"
	next.Plan = plan.EncodeAs(next.PlanCodec, empty)
	next.PlanHash = sha256.Sum256(next.Plan)
	security := v.RowSecurity()
	security.Policies = nil // it then shows no rows to others, if they were in force
	next.Options = next.Options.With(catalog.OptionRowSecurity, security.Encode())
	return next
}

// detachedTable returns a table without the foreign keys, triggers and policy conditions that need
// a lost object, or nil if it has none.
func detachedTable(t *catalog.Relation, lost func(uint32) bool) *catalog.Relation {
	next, triggers := *t, t.Triggers()
	next.References = slices.DeleteFunc(slices.Clone(t.References),
		func(f catalog.Reference) bool { return lost(f.Parent) })
	kept := slices.DeleteFunc(slices.Clone(triggers), func(g catalog.Trigger) bool {
		return lost(g.Function) || slices.ContainsFunc(g.Uses, lost)
	})
	next.SetTriggers(kept)
	if !closePolicies(&next, lost) && len(next.References) == len(t.References) &&
		len(kept) == len(triggers) {
		return nil
	}
	next.Version++
	return &next
}

// closePolicies makes the policies that need a lost object allow no rows, since dropping them could
// show some. It reports whether there are any.
func closePolicies(def *catalog.Relation, lost func(uint32) bool) (changed bool) {
	security := def.RowSecurity()
	for i, p := range security.Policies {
		if slices.ContainsFunc(p.Queries(), func(q *catalog.PolicyQuery) bool {
			return slices.ContainsFunc(q.Uses(), lost)
		}) {
			security.Policies[i], changed = policy.Closed(p), true
		}
	}
	if changed {
		def.Options = def.Options.With(catalog.OptionRowSecurity, security.Encode())
	}
	return changed
}

// Unlinked returns the next definitions of the tables that no collective has agreed on, and that
// have foreign keys to a table which one has.
func Unlinked(c joint.Context, cat *catalog.Catalog) (out []*catalog.Relation) {
	for _, t := range cat.All() {
		kept := slices.DeleteFunc(slices.Clone(t.References), func(f catalog.Reference) bool {
			return c.Restrains(cat, t, f)
		})
		if len(kept) < len(t.References) {
			next := *t
			next.References = kept
			dropOrphanedComments(&next)
			out = append(out, &next)
		}
	}
	return out
}
