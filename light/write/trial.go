package write

import (
	"context"

	"weir/app/optimistic"
	"weir/light"
	"weir/node/session"
	"weir/node/writepath"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
)

// tried is a verified state overlaid with the write set of an open transaction.
type tried struct {
	light.Verified
	*writepath.Trial
	on *ground

	sender *Sender
	found  light.Verified // the state at which the transaction began
}

var _ session.Trial = (*tried)(nil)

// try begins a transaction block: see session.Ground.
func (s *Sender) try(
	v light.Verified, role string, began int64, found bool, own session.Temporary,
) (t session.Trial, err error) {
	defer caught(&err)
	if err := s.signsFor(role); err != nil {
		return nil, err
	}
	g, on, err := s.groundOf(s.ctx, v)
	if err != nil {
		return nil, err
	}
	b, err := writepath.BeginTrial(on, g.guard, s.key(), role, began, found, own)
	if err != nil {
		return nil, hinted(err)
	}
	return &tried{v.WithTime(b.Began()), b, g, s, v}, nil
}

// Try implements session.Ground.
func (t *tried) Try(role string, began int64, found bool, own session.Temporary) (
	session.Trial, error,
) {
	return t.sender.try(t.found, role, began, found, own)
}

// Stands implements session.Trial. What the block has read was fetched, so this takes another look.
func (t *tried) Stands(session.State) bool { return false }

// Catalog implements pgcatalog.State.
func (t *tried) Catalog() *catalog.Catalog { return t.Txn.Catalog() }

// Query implements session.State. Where the block has no say, no more is fetched than the answer
// needs.
func (t *tried) Query(p plan.Node, watch func(held int64) error) (a *engine.Answer, err error) {
	if !t.Txn.Changed(p) {
		return t.Verified.Query(p, watch)
	}
	defer caught(&err)
	defer t.on.limited()()
	return t.Txn.Answer(p, watch)
}

// MayRead implements session.State.
func (t *tried) MayRead(_ string, p plan.Node) (err error) {
	defer caught(&err)
	defer t.on.limited()()
	return t.Txn.MayRead(p)
}

// retrace runs the statements of a body again over the state that its block found. A *tx.Reject is
// why they fail there.
func (s *Sender) retrace(ctx context.Context, v light.Verified, role string, texts []text) (
	err error,
) {
	defer caught(&err)
	g, on, err := s.groundOf(ctx, v)
	if err != nil {
		return err
	}
	defer g.limited()()
	b, err := optimistic.Begin(on, s.key(), role, 0, false, nil)
	if err != nil {
		return err
	}
	for _, t := range texts {
		if _, rej := b.Run(t.sql, t.path, nil); rej != nil {
			return rej
		}
	}
	return b.Settle()
}
