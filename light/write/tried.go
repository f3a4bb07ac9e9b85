package write

import (
	"context"

	"weir/app/trial"
	"weir/app/tx"
	"weir/light"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/node/session/draws"
	"weir/node/session/rowlock"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/value"
)

// tried is a verified state as a transaction block has it so far. It implements session.Trial with
// the code of validators, who compare what the program was shown: COMMIT applies that, or nothing.
type tried struct {
	light.Verified
	on    *ground
	block *trial.Trial

	sender *Sender
	found  light.Verified // that the block stands on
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
	defer g.limited()()
	has, _ := own.(*trial.Temporaries)
	b, err := trial.Begin(on, s.key(), role, began, found, has)
	if err != nil {
		return nil, hinted(err)
	}
	return &tried{v.Timed(b.Began()), g, b, s, v}, nil
}

// Try implements session.Ground.
func (t *tried) Try(role string, began int64, found bool, own session.Temporary) (
	session.Trial, error,
) {
	return t.sender.try(t.found, role, began, found, own)
}

// Exclusive implements queries.Exclusive.
func (t *tried) Exclusive() {}

// Run implements session.Trial.
func (t *tried) Run(text string, path []string, from *draws.Draw) (ran *session.Ran, err error) {
	defer caught(&err)
	defer t.on.limited()()
	var what trial.Draws
	if from != nil {
		what = from
	}
	done, rej := t.block.Run(text, path, what)
	if rej != nil {
		return nil, rej
	}
	return &session.Ran{
		Count: done.Rows, Returned: done.Returned, Notices: notices(done.Notices), Shown: done.Shown,
		Rows: rowlock.Rows{Written: done.Wrote, Needed: done.Needs}, Drawn: done.Drawn,
		Text: done.Text, Untold: done.Untold,
	}, nil
}

func notices(list []tx.Notice) []*pgwire.Error {
	out := make([]*pgwire.Error, len(list))
	for i, n := range list {
		out[i] = &pgwire.Error{
			Severity: n.Severity(), SQLState: n.SQLState, Message: n.Message, Hint: n.Hint,
		}
	}
	return out
}

// Mark implements session.Trial.
func (t *tried) Mark() (undo func()) {
	m := t.block.Mark()
	return func() { t.block.Undo(m) }
}

// RowName implements session.Trial.
func (t *tried) RowName(table uint32, key []value.Datum) string {
	return t.block.RowName(table, key)
}

// Hide implements session.Trial.
func (t *tried) Hide(rows []string) { t.block.Hide(rows) }

// Settle implements session.Trial.
func (t *tried) Settle() (err error) {
	defer caught(&err)
	defer t.on.limited()()
	return t.block.Settle()
}

// Left implements session.Trial.
func (t *tried) Left() session.Temporary {
	if left := t.block.Left(); left != nil {
		return left
	}
	return nil
}

// Stands implements session.Trial. What the block has read was fetched, so this takes another look.
func (t *tried) Stands(session.State) bool { return false }

// Began implements session.Trial.
func (t *tried) Began() int64 { return t.block.Began() }

// Size implements session.Trial.
func (t *tried) Size() int64 { return t.block.Size() }

// Work implements session.Trial.
func (t *tried) Work() uint64 { return t.block.Work() }

// Catalog implements pgcatalog.State.
func (t *tried) Catalog() *catalog.Catalog { return t.block.Catalog() }

// Query implements session.State. Where the block has no say, no more is fetched than the answer
// needs.
func (t *tried) Query(p plan.Node, watch func(held int64) error) (a *engine.Answer, err error) {
	if !t.block.Changed(p) {
		return t.Verified.Query(p, watch)
	}
	defer caught(&err)
	defer t.on.limited()()
	return t.block.Answer(p, watch)
}

// MayRead implements session.State.
func (t *tried) MayRead(_ string, p plan.Node) (err error) {
	defer caught(&err)
	defer t.on.limited()()
	return t.block.MayRead(p)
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
	b, err := trial.Begin(on, s.key(), role, 0, false, nil)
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
