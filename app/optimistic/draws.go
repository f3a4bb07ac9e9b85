package optimistic

import (
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/stream/catalog"
	"weir/stream/value"
)

// Draws is what a statement draws from beside the state.
type Draws interface {
	// Next gives the next number that the node has leased of a sequence, at its epoch; ok is false if
	// there is none.
	Next(sequence, epoch uint32, step int64) (n int64, ok bool)
	// Seed is what random values follow from, by the nonce that the body will have.
	Seed(of func(nonce uint64) []byte) []byte
	// Known are the last numbers that the session has drawn before.
	Known() []tx.Numbers
}

// draw lets the next statement draw.
func (t *Trial) draw(from Draws) {
	if from == nil { // nobody sees what comes out
		t.s.Leases, t.s.Seed = nil, func() ([]byte, *value.Error) {
			return writeset.SeedOf(t.key, 0),
				nil
		}
		return
	}
	t.s.Remember(from.Known())
	t.s.Leases = leases{t, from}
	t.s.Seed = func() ([]byte, *value.Error) {
		return from.Seed(func(nonce uint64) []byte { return writeset.SeedOf(t.key, nonce) }), nil
	}
}

// leases implements staged.Leases.
type leases struct {
	t    *Trial
	from Draws
}

// Take implements staged.Leases. What the block has made or set itself gives its own numbers:
// nobody else has any of it.
func (l leases) Take(id uint32, def *catalog.Sequence, at writeset.Counter) (
	int64, bool, *value.Error,
) {
	if l.t.epoch(id) != at.Epoch {
		return 0, false, nil
	}
	n, ok := l.from.Next(id, at.Epoch, def.Increment)
	if !ok {
		return 0, true, value.Errorf("55000", "this node has no numbers of sequence %d", id)
	}
	return n, true, nil
}

// epoch is that of a sequence as the block has found it, 0 if it was not there.
func (t *Trial) epoch(id uint32) uint32 {
	if e, ok := t.epochs[id]; ok {
		return e
	}
	e := uint32(0)
	if def := t.on.X.Catalog.ByID(id); def != nil && def.Sequence != nil {
		e = 1
		t.on.Base.Reader(units.System(units.KindMeta)).ProbeSorted(
			[][]byte{units.SequenceKey(id)}, func(_ int, leaf []byte) {
				e = writeset.Decode(leaf, def.Sequence).Epoch
			})
	}
	t.epochs[id] = e
	return e
}
