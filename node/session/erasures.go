package session

import (
	"context"

	"weir/node/pgwire"
	"weir/stream/plan"
	"weir/stream/sql"
)

// erasures answers SHOW ERASURES.
func (s *session) erasures(ctx context.Context, out pgwire.RowWriter) error {
	state, err := s.newest(ctx)
	if err != nil {
		return err
	}
	from, err := inspector(state)
	if err != nil {
		return err
	}
	return writeErasures(from.Erasures(), out)
}

// CheckErased returns 55000 if a plan may have read rows of a state that have been erased since. A
// result that is delivered piecemeal calls it before each piece.
func CheckErased(state State, p plan.Node) error {
	if s, ok := state.(interface{ CheckErased(plan.Node) error }); ok {
		return Refusal(s.CheckErased(p))
	}
	return nil
}

// checkOnResume ends a suspended query whose rows are erased while the client holds its portal.
func checkOnResume(state State, q *sql.Select, out pgwire.RowWriter) {
	if w, ok := out.(pgwire.Suspender); ok {
		w.OnResume(func() error { return CheckErased(state, q.Plan) })
	}
}
