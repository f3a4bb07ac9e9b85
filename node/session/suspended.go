package session

import (
	"fmt"
	"slices"

	"weir/app/sysunits"
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// readSuspended lets queries read the rows that the role's suspended views have kept. Once a
// backlog has ended, these may be the only copy of totals, and a rebuild would delete them.
const readSuspended = "weir.read_suspended"

// SuspendedReader is implemented by a Node that has the rows of suspended views.
type SuspendedReader interface {
	// AsIfLive returns a state in which the given views are readable, or nil.
	AsIfLive(state State, views []uint32) State
}

// withSuspendedViews applies readSuspended to a query, and warns of each view that it concerns.
func (s *session) withSuspendedViews(q *Query, out pgwire.RowWriter) (*Query, error) {
	reader, ok := s.Node.(SuspendedReader)
	if !ok || s.vars[readSuspended] != onOff[true] {
		return q, nil
	}
	views := slices.DeleteFunc(plan.Inputs(q.Plan), func(id uint32) bool {
		return !s.ownsSuspended(q.State, id) || !s.mayReadKept(q.State, id, map[uint32]bool{})
	})
	if len(views) == 0 {
		return q, nil
	}
	next := *q
	if next.State = reader.AsIfLive(q.State, views); next.State == nil {
		return q, nil
	}
	var warnings []*pgwire.Error
	for _, id := range views {
		since := ""
		if status, _ := q.State.Status(id); status.CanCatchUp() {
			since = " since " + sysunits.TimeText(*status.Watermark)
		}
		warnings = append(warnings, &pgwire.Error{
			Severity: "WARNING", SQLState: "01000",
			Message: fmt.Sprintf("materialized view %q is suspended, and lacks what it has missed%s",
				q.State.Catalog().ByID(id).Name, since),
			Detail: "If it was backfilling or catching up, it has read only a part of its inputs.",
		})
	}
	return &next, sendNotices(warnings, out)
}

func (s *session) ownsSuspended(state State, id uint32) bool {
	def := state.Catalog().ByID(id)
	status, _ := state.Status(id)
	if def == nil || def.Kind != catalog.View || status.State != catalog.Suspended {
		return false
	}
	// A joint role has no sessions, so its members read for it.
	return def.Owner == s.currentRole() || slices.Contains(parties(state, def), s.currentRole())
}

// parties returns the members of the joint role that owns a view, if one does.
func parties(state State, view *catalog.Relation) []string {
	if roles, ok := state.(pgcatalog.Members); ok {
		for _, m := range roles.Members() {
			if m.Name == view.Owner {
				return m.Joint
			}
		}
	}
	return nil
}

// revocable returns the inputs on which a reader of a suspended view needs SELECT. The parties of a
// joint view have agreed on its rows, so none of them can take those back, except by ERASE.
func revocable(state State, view *catalog.Relation) []uint32 {
	erasures, ok := state.(interface{ ShowsErased(*catalog.Relation) error })
	agreed := parties(state, view)
	if agreed == nil || !ok || erasures.ShowsErased(view) != nil {
		return view.Inputs
	}
	return slices.DeleteFunc(slices.Clone(view.Inputs), func(in uint32) bool {
		return slices.Contains(agreed, state.Catalog().Source(in).Owner)
	})
}

// mayReadKept reports whether reading a suspended view of the role respects votes and revocations,
// also those that have suspended its own views below. checked has the views that have passed.
func (s *session) mayReadKept(state State, id uint32, checked map[uint32]bool) bool {
	status, _ := state.Status(id)
	view := state.Catalog().ByID(id)
	checked[id] = true
	needed := view.Inputs
	if status.Reason != sysunits.ReasonErased {
		needed = revocable(state, view)
	}
	return status.Reason != sysunits.ReasonVoted && readsAll(state, s.currentRole(), needed) &&
		!slices.ContainsFunc(view.Inputs, func(in uint32) bool {
			return !checked[in] && s.ownsSuspended(state, in) && !s.mayReadKept(state, in, checked)
		})
}
