package node

import (
	"weir/app"
	"weir/app/trial"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/node/session/block"
	"weir/node/session/draws"
	"weir/node/session/rowlock"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/value"
)

var _ session.Ground = (*state)(nil)

// Try implements session.Ground.
func (s *state) Try(role string, began int64, found bool, own session.Temporary) (
	t session.Trial, err error,
) {
	defer app.Recover(&err)
	has, _ := own.(*trial.Temporaries)
	b, err := trial.Begin(trial.On(s.Snapshot), s.key, role, began, found, has)
	if err != nil {
		return nil, err
	}
	return &tried{s, b}, nil
}

// tried is the state of this node as a transaction block has it so far.
type tried struct {
	*state
	block *trial.Trial
}

var _ block.Bringer = (*tried)(nil)

// Exclusive implements queries.Exclusive.
func (t *tried) Exclusive() {}

// Find implements queries.Finder. The state below does not have what the block has written.
func (t *tried) Find(plan.Node) (*engine.Answer, error) { return nil, nil }

// Run implements session.Trial.
func (t *tried) Run(text string, path []string, from *draws.Draw) (
	out *session.Ran, err error,
) {
	defer app.Recover(&err)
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
	defer app.Recover(&err)
	return t.block.Settle()
}

// Left implements session.Trial.
func (t *tried) Left() session.Temporary {
	if left := t.block.Left(); left != nil {
		return left
	}
	return nil
}

// Stands implements session.Trial.
func (t *tried) Stands(now session.State) bool {
	s, ok := now.(*state)
	return ok && t.block.Stands(s.Snapshot)
}

// Size implements session.Trial.
func (t *tried) Size() int64 { return t.block.Size() }

// Began implements session.Trial.
func (t *tried) Began() int64 { return t.block.Began() }

// Work implements session.Trial.
func (t *tried) Work() uint64 { return t.block.Work() }

// Catalog implements pgcatalog.State.
func (t *tried) Catalog() *catalog.Catalog { return t.block.Catalog() }

// Now implements session.State.
func (t *tried) Now() int64 { return t.block.Began() }

// Query implements session.State.
func (t *tried) Query(p plan.Node, watch func(held int64) error) (*engine.Answer, error) {
	return t.block.Answer(p, watch)
}

// MayRead implements session.State. What the block has made is its own.
func (t *tried) MayRead(_ string, p plan.Node) error { return t.block.MayRead(p) }

// Notices implements session.State.
func (t *tried) Notices(p plan.Node) ([]*pgwire.Error, error) {
	list, err := t.Snapshot.NoticesOver(t.Catalog(), p)
	return notices(list), err
}

// Bring implements block.Bringer.
func (t *tried) Bring(from session.State, load uint64) (err error) {
	defer app.Recover(&err)
	if now, ok := from.(*state); ok {
		t.block.Bring(trial.On(now.Snapshot), load)
	}
	return nil
}

// Loading implements block.Bringer.
func (t *tried) Loading(from session.State, load uint64) bool {
	now, ok := from.(*state)
	return ok && trial.On(now.Snapshot).Loading(load)
}
