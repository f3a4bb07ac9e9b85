package optimistic

import (
	"weir/app/auth"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/fn"
	"weir/stream/value"
)

// VolatileSource supplies the values of volatile functions such as nextval and random, in a form
// that validators can reproduce.
type VolatileSource interface {
	// Next returns the next value that the node has leased from a sequence in the given epoch. ok is
	// false if there is none.
	Next(sequence, epoch uint32, step int64) (n int64, ok bool)
	// Unused returns how many of the leased values up to last are known not to have been handed out.
	Unused(sequence, epoch uint32, last, step int64) uint32
	// Entropy returns the nonce that the transaction will have, and its tx.InputSalt if it gets one.
	Entropy(rules protocol.Rules) (nonce uint64, salt tx.Numbers)
	// Time returns the statement's value of clock_timestamp(), which it reads from c only once. The
	// statement adds elapsed to it.
	Time(c fn.Clock, elapsed int64) int64
	// Known returns the last sequence values that the session obtained earlier.
	Known() []tx.Numbers
	// Locker grants the locks of routines, whose outcomes are inputs of a statement too.
	writeset.Locker
}

// setVolatile sets the source of volatile values for the next statement.
func (t *Txn) setVolatile(from VolatileSource) {
	t.s.Entered = 0
	if t.s.Locker, t.s.Clock = from, nil; from == nil { // no client sees the results
		t.s.Leases, t.s.Seed = nil, func() ([]byte, *value.Error) {
			return writeset.SeedOf(t.key, 0),
				nil
		}
		return
	}
	t.s.Remember(from.Known(), true)
	t.s.Leases = leases{t, from}
	t.s.Seed = func() ([]byte, *value.Error) {
		nonce, salt := from.Entropy(t.on.X.Rules)
		if salt == (tx.Numbers{}) {
			return writeset.SeedOf(t.key, nonce), nil
		}
		return writeset.AppendSalt(writeset.SeedOf(t.key, nonce), salt), nil
	}
	if t.on.Clock != nil {
		t.s.Clock = func() int64 { return from.Time(t.on.Clock, t.s.Elapsed()) }
	}
}

// Setval is the state of a sequence on which a transaction has called setval.
type Setval struct {
	Sequence uint32
	Last     int64
	Called   bool
	// Lent is set if only a definer had the privilege, and the signer's role does not.
	Lent bool
}

// Setvals returns the state after the last statement, even if that has failed, of the committed
// sequences on which the transaction has called setval.
func (t *Txn) Setvals() []Setval { return t.setvals }

func (t *Txn) recordSetvals() {
	defer t.unmetered()()
	t.setvals = nil
	for _, id := range t.s.Setvals() {
		if def := t.on.X.Catalog.ByID(id); def != nil {
			c := t.s.Counter(def)
			_, denied := t.s.Sequence(id, auth.Update)
			t.setvals = append(t.setvals, Setval{id, c.Last, c.Called, denied != nil})
		}
	}
}

// leases implements writeset.Leases.
type leases struct {
	t    *Txn
	from VolatileSource
}

// Take implements writeset.Leases. A sequence that the transaction has created or set generates its
// own values, because no lease on it can exist.
func (l leases) Take(id uint32, def *catalog.Sequence, at writeset.Counter) (
	int64, bool, *value.Error,
) {
	if l.t.epoch(id) != at.Epoch {
		return 0, false, nil
	}
	n, ok := l.from.Next(id, at.Epoch, def.Increment)
	if !ok {
		return 0, true, value.Errorf("55000", "this node has no leased values of sequence %d", id)
	}
	return n, true, nil
}

// Unused lets a query see the last value that was handed out, rather than the end of a lease.
func (l leases) Unused(id uint32, def *catalog.Sequence, at writeset.Counter) uint32 {
	return l.from.Unused(id, at.Epoch, at.Last, def.Increment)
}

// epoch returns the epoch of a sequence in the snapshot, or 0 if it does not exist there.
func (t *Txn) epoch(id uint32) uint32 {
	if e, ok := t.epochs[id]; ok {
		return e
	}
	e := uint32(0)
	if def := t.on.X.Catalog.ByID(id); def != nil && def.Sequence != nil {
		e = 1
		t.on.Base.Reader(units.System(units.KindMeta)).ProbeSorted(
			[][]byte{units.SequenceKey(id)}, func(_ int, leaf []byte) {
				e = writeset.DecodeCounter(leaf, def.Sequence).Epoch
			})
	}
	t.epochs[id] = e
	return e
}

// reading implements fn.Clock.
type reading func() int64

// ReadClock implements fn.Clock.
func (r reading) ReadClock() int64 { return r() }
