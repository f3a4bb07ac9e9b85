package ddl

import (
	"slices"
	"strconv"

	"weir/app/entries"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// noteNamed puts what the query of a materialized view names into its Uses, if it names a plain
// view. Inputs alone cannot tell whose rights an input is read with: see entries.Readers.
func (d *Body) noteNamed(def *catalog.Relation, p plan.Node) {
	if !d.s.X.Rules.ViewRights || len(def.Uses) == 0 {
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
	if len(indirect) == 0 {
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

// Unauthorized returns the materialized views that have to stop after the rights, owners or queries
// of some relations have changed: those below them whose owners may not read their inputs. The
// inputs come first. It reads the state as the whole body has left it, so that a REVOKE and a GRANT
// in one transaction stop nothing.
func Unauthorized(s *writeset.State, changed []uint32) (out []uint32) {
	if !s.X.Rules.ViewRights || len(changed) == 0 {
		return nil
	}
	now, next := s.Catalog(), s.Catalog().Next()
	for _, cat := range slices.Compact([]*catalog.Catalog{now, next}) {
		readers := s.Readers(cat)
		for _, v := range viewsBelow(cat, changed) {
			// The old query of a view that is being replaced runs only while the view answers.
			st := s.X.Status[v.ID]
			if cat != next && now.ByID(catalog.SuccessorOf(v.ID)) != nil &&
				(st == nil || st.State != catalog.Live) {
				continue
			}
			if writeset.Refusal(readers.CheckOwner(v)) != nil {
				out = append(out, v.ID)
			}
		}
	}
	return out
}

// viewsBelow returns the materialized views that are among some relations or read them, directly or
// not, inputs first.
func viewsBelow(cat *catalog.Catalog, ids []uint32) (out []*catalog.Relation) {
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

// AffectedViews tells the role that has changed the rights of some relations which views are
// affected: stopped are the results of Unauthorized that were not stopped for that reason before.
func AffectedViews(s *writeset.State, changed, stopped []uint32) (out []tx.Notice) {
	if !s.X.Rules.ViewRights || len(changed) == 0 {
		return nil
	}
	cat := s.Catalog()
	readers := s.Readers(cat)
	affected := map[uint32]bool{}
	isAffected := func(id uint32) bool { return affected[id] }
	for _, id := range stopped {
		affected[id] = true
	}
	tell := func(r *catalog.Relation, kind, state string) {
		affected[r.ID] = true
		out = append(out, tx.Notice{
			SQLState: "00000",
			Message:  kind + " " + strconv.Quote(r.Name) + " of " + strconv.Quote(r.Owner) + " " + state,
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
			tell(r, "materialized view", "is suspended: "+replicated.ReasonRevoked)
		case r.Kind == catalog.View && slices.ContainsFunc(r.Inputs, isAffected):
			tell(r, "materialized view", "is suspended with its input")
		case r.Kind != catalog.PlainView:
			affected[r.ID], below[r.ID] = affected[r.Of], below[r.ID] || below[r.Of]
		case slices.ContainsFunc(r.Uses, isAffected), unreadable(readers, r, below):
			tell(r, "view", "cannot be read any more")
		}
	}
	return out
}

// unreadable reports whether the owner of a plain view may not read one of the changed relations
// that it names.
func unreadable(readers *entries.Readers, view *catalog.Relation, changed map[uint32]bool) bool {
	return slices.ContainsFunc(view.Uses, func(id uint32) bool {
		return changed[id] && readers.Check(view.Owner, []plan.Reading{{Relation: id}}) != nil
	})
}
