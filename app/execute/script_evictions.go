package execute

import (
	"slices"

	"weir/app/ddl"
	"weir/app/joint"
	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// Dozens of rules let a dependent refuse a change. Instead of knowing them, a script repeats a
// failed statement without the dependents that others have on its joint objects, and then spares
// each one that the statement turns out to tolerate.

// MaxSpared is the number of single evictions that one statement tries to do without. It also tries
// that for all those of each party, so that no party can use up the attempts of the innocent.
const MaxSpared = 16

// eviction is one thing that can be done to a dependent.
type eviction struct {
	id    uint32
	party string
	drops bool // or else it detaches
}

// executeEvicting is execute, but removes the dependents that keep DDL from succeeding.
func (r *scriptRun) executeEvicting(raw *sql.Raw) *tx.Reject {
	return r.evicting(r.s.Catalog(), func() *tx.Reject { return r.execute(raw) },
		func() bool { return joint.MayRedefine(raw.Text) })
}

// finish makes the checks at the end of a script, which began with the catalog before.
func (r *scriptRun) finish(before *catalog.Catalog) *tx.Reject {
	if rej := r.settleHandovers(before); rej != nil {
		return rej
	}
	return r.evicting(before, func() *tx.Reject { return r.checkEnd(r.t, r.effects, r.defs) },
		func() bool { return r.s.Catalog() != before })
}

// define executes DDL that is no part of the script's text. weir_definitions gets the comment.
func (r *scriptRun) define(stmt sql.Statement, comment string) *tx.Reject {
	e, rej := r.checkBound(r.t, &weirv1.Statement{Sql: comment}, stmt, r.defs)
	if rej == nil {
		r.effects = append(r.effects, e)
	}
	return rej
}

// checkpoint returns a function that rolls the script back to now.
func (r *scriptRun) checkpoint() (rollback func()) {
	mark, defs, n := r.s.Mark(), r.defs.Copy(), len(r.effects)
	last := slices.Clone(r.effects[max(n-1, 0):]) // checkEnd replaces it
	return func() {
		r.s.Undo(mark)
		*r.defs, r.effects = defs.Copy(), append(r.effects[:n-len(last)], last...)
	}
}

// evicting calls do. If that fails and applies agrees, it calls it again after as few evictions as
// it finds. These concern only dependents of the joint objects that have changed since a catalog.
func (r *scriptRun) evicting(since *catalog.Catalog, do func() *tx.Reject, applies func() bool) (
	rej *tx.Reject,
) {
	if r.x.Rules.Has(legacy.DependentsStopScripts) {
		return do()
	}
	cat, rollback := r.s.Catalog(), r.checkpoint()
	if rej = do(); rej == nil || r.s.Budget.Gone() || !applies() {
		return rej
	}
	rollback()
	graph := r.s.Members().Joint().Graph(cat)
	list, causes := r.evictions(cat, graph, cat.Changed(catalog.New()))
	try := func(list []eviction) *tx.Reject {
		rollback()
		if rej := r.define(evictionOf(list, graph, causes), "-- evicted by a script"); rej != nil {
			return rej
		}
		return do()
	}
	if len(list) == 0 {
		return rej
	}
	if again := try(list); again != nil {
		if rollback(); again.Needs != "" && rej.Needs == "" {
			return again
		}
		return rej
	}
	changed := r.s.Catalog().Changed(since)
	rollback()
	if list, causes = r.evictions(cat, graph, changed); try(list) != nil {
		rollback()
		return rej
	}
	return try(fewest(list, func(list []eviction) bool {
		return !r.s.Budget.Gone() && try(list) == nil
	}))
}

// evictions returns all that can be done to the dependents of those of the given objects that the
// script's collectives own. Drops come first. causes has those objects and their dependents.
func (r *scriptRun) evictions(cat *catalog.Catalog, graph *joint.Graph, ids []uint32) (
	list []eviction, causes []uint32,
) {
	c := r.s.Members().Joint()
	causes = slices.DeleteFunc(ids, func(id uint32) bool {
		o := cat.Object(id)
		return !slices.Contains(r.s.Member.Parties, o.Owner()) || !c.Agreed(o)
	})
	holders, detachments := graph.Holders(), []eviction(nil)
	for _, id := range graph.Dependents(causes) {
		o := cat.Object(id)
		if !o.Data() {
			causes = append(causes, id)
		}
		if c.Agreed(o) {
			continue
		}
		party := c.Party(o.Owner())
		if !o.Data() && !holders[id].Exists() {
			list = append(list, eviction{id, party, true})
		}
		if o.Data() && !c.PoliciesPinned(o) || o.Relation != nil && o.Relation.Kind == catalog.View {
			detachments = append(detachments, eviction{id, party, false})
		}
	}
	slices.Sort(causes)
	return append(list, detachments...), causes
}

func evictionOf(list []eviction, graph *joint.Graph, causes []uint32) *ddl.Eviction {
	s := &ddl.Eviction{Causes: causes}
	for _, e := range list {
		if e.drops {
			s.Dropped = append(s.Dropped, e.id)
		} else {
			s.Detached = append(s.Detached, e.id)
		}
	}
	s.Dropped = append(s.Dropped, graph.Dependents(s.Dropped)...)
	slices.Sort(s.Dropped)
	return s
}

// fewest returns a part of the evictions that suffices, as all of them do.
func fewest(list []eviction, suffices func([]eviction) bool) []eviction {
	spare := func(spared func(eviction) bool) {
		rest := slices.DeleteFunc(slices.Clone(list), spared)
		if len(rest) < len(list) && suffices(rest) {
			list = rest
		}
	}
	var parties []string
	for _, e := range list {
		parties = append(parties, e.party)
	}
	parties = slices.Compact(slices.Sorted(slices.Values(parties)))
	spare(func(e eviction) bool { return e.drops })
	for _, party := range parties {
		spare(func(e eviction) bool { return e.party == party && e.drops })
		spare(func(e eviction) bool { return e.party == party && !e.drops })
	}
	for _, one := range list[:min(len(list), MaxSpared)] {
		spare(func(e eviction) bool { return e == one })
	}
	return list
}
