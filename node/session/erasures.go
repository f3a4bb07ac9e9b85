package session

import (
	"context"

	"weir/node/pgwire"
	"weir/stream/plan"
	"weir/stream/sql"
)

// showErasures executes SHOW ERASURES.
func (s *session) showErasures(ctx context.Context, out pgwire.RowWriter) error {
	state, err := s.newest(ctx)
	if err != nil {
		return err
	}
	from, err := asInspector(state)
	if err != nil {
		return err
	}
	return writeErasures(from.Erasures(), out)
}

// CheckErased returns SQLSTATE 55000 if a plan may have read rows of a state that have since been
// erased. Code that delivers a result in several batches calls it before each one.
func CheckErased(state State, p plan.Node) error {
	if s, ok := state.(interface{ CheckErased(plan.Node) error }); ok {
		return Refusal(s.CheckErased(p))
	}
	return nil
}

// checkOnResume makes a suspended portal fail when it is resumed, if its rows have been erased in
// the meantime.
func checkOnResume(state State, q *sql.Select, out pgwire.RowWriter) {
	if w, ok := out.(pgwire.Suspender); ok {
		w.OnResume(func() error { return CheckErased(state, q.Plan) })
	}
}
