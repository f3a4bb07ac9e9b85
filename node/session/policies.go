package session

import (
	"fmt"
	"slices"

	"weir/node/authn"
	"weir/node/pgwire"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// checkRowSecurity refuses a statement that applies policies if the session has turned row_security
// off, as pg_dump does, or if it would count hidden rows.
func (s *session) checkRowSecurity(stmt sql.Statement) error {
	name := stmt.Common().Restricted
	if name == "" {
		return nil
	}
	if e, ok := stmt.(*sql.Explain); ok && e.Analyze {
		return &pgwire.Error{
			SQLState: "42501",
			Message:  fmt.Sprintf("EXPLAIN ANALYZE would count rows that the policies of %q hide", name),
		}
	}
	if on, bad := value.Parse(s.vars["row_security"], value.Of(value.Bool)); bad != nil || on.Bool() {
		return nil
	}
	return &pgwire.Error{
		SQLState: "42501",
		Message:  fmt.Sprintf("query would be affected by row-level security policy for table %q", name),
	}
}

// readsAll reports whether a role may read all rows of the relations.
func readsAll(state State, role string, relations []uint32) bool {
	return !slices.ContainsFunc(relations, func(id uint32) bool {
		return state.MayRead(role, &plan.Scan{Relation: id}) != nil
	})
}

// readsAll is the function of that name for the session, whose token may be limited to some
// relations.
func (s *session) readsAll(state State, relations []uint32) bool {
	return !slices.ContainsFunc(relations, s.barrier(state).Hides)
}

// barrier returns the security barrier for the plans that this node runs on a state. Those of
// validators are checked by app/writeset.
func (s *session) barrier(state State) *sql.Barrier {
	return &sql.Barrier{Hides: func(id uint32) bool {
		if s.request != nil {
			return authn.MayRead(s.request, state, &plan.Scan{Relation: id}) != nil
		}
		return !readsAll(state, s.currentRole(), []uint32{id})
	}}
}

// checkPastRead applies the newest privileges and policies to a query that is about to run in a
// local transaction, which knows only those of its own height.
func (s *session) checkPastRead(q *Query) error {
	if q.AsOf == nil {
		return nil
	}
	if q.Restricted != "" {
		return &pgwire.Error{
			SQLState: "0A000", Message: fmt.Sprintf(
				"a query with AS OF HEIGHT cannot use sequences under the policies of %q", q.Restricted),
			Hint: "Call the functions of sequences in a query of their own.",
		}
	}
	return q.State.MayRead(s.currentRole(), q.Plan)
}
