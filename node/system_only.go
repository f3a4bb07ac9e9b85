package node

import (
	"context"

	"weir/node/authn"
	"weir/node/httpquery"
	"weir/node/pgcatalog"
	"weir/node/session"
	"weir/stream/batch"
	"weir/stream/engine"
	"weir/stream/plan"
)

// systemOnly is a state that refuses to read the network's relations, so that only the system
// catalogs are visible.
type systemOnly struct {
	*state
	mayRead func(plan.Node) error // for the caller, since the session has no role
	role    string                // of the caller
}

var _ session.Inspector = (*systemOnly)(nil)

func restrictToSystem(ctx context.Context) httpquery.Restrict {
	return func(s session.State) session.State {
		at := s.(*state)
		mayRead := func(p plan.Node) error { return authn.MayRead(ctx, at, p) }
		return &systemOnly{at, mayRead, authn.Role(ctx)}
	}
}

// MayRead implements session.State. It decides which counts the catalogs show.
func (s *systemOnly) MayRead(_ string, p plan.Node) error { return s.mayRead(p) }

// DatabaseMembers implements pgcatalog.Hosting.
func (s *systemOnly) DatabaseMembers(string) []pgcatalog.DatabaseMember {
	return s.state.DatabaseMembers(s.role)
}

// BeginRead implements session.RoutineReader. A routine could read any relation.
func (s *systemOnly) BeginRead(context.Context, string) (session.ReadTxn, error) {
	return nil, session.ErrNoRoutines
}

// Query implements session.State.
func (s *systemOnly) Query(p plan.Node, watch func(held int64) error) (*engine.Answer, error) {
	return s.Stream(p, watch, nil)
}

// Stream implements session.Streamer.
func (s *systemOnly) Stream(
	p plan.Node, watch func(held int64) error, emit func(*batch.Batch) error,
) (*engine.Answer, error) {
	if err := httpquery.RefuseRelations(p); err != nil {
		return nil, err
	}
	return s.state.Stream(p, watch, emit)
}

// Find implements session.Finder. It declines the point lookup, so that Query can refuse to read
// the relation.
func (s *systemOnly) Find(plan.Node) (*engine.Answer, error) { return nil, nil }

// Analyze implements session.Inspector.
func (s *systemOnly) Analyze(p plan.Node, clock func() int64, watch func(held int64) error) (
	*engine.Answer, *engine.Drawing, error,
) {
	if err := httpquery.RefuseRelations(p); err != nil {
		return nil, nil, err
	}
	return s.state.Analyze(p, clock, watch)
}
