package write

import (
	"context"
	"fmt"

	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/light"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/stream/catalog"
	"weir/stream/value"
)

// leaseAttempts limits how often a lease is attempted when other transactions use the sequence in
// the same block.
const leaseAttempts = 10

// lease reserves values from a sequence. It does not trust a node about which values it got.
// Instead it verifies that the sequence advanced by exactly the leased amount in the block that
// applied the lease.
func (s *Sender) lease(ctx context.Context, v light.Verified, w session.Write) (
	*session.Outcome, error,
) {
	for range leaseAttempts {
		w.Lease = s.beforeLastValue(ctx, *w.Lease)
		out, err := s.submit(ctx, v, w)
		if err != nil {
			return nil, err
		}
		n, sure, err := s.leased(ctx, *w.Lease, out.Height)
		if err != nil {
			return nil, unverifiedResult(out.Height, err)
		}
		if sure {
			out.Returned = [][][]value.Datum{{{
				value.NewInt8(n.First), value.NewInt8(int64(n.Count)), value.NewInt8(int64(n.Epoch)),
			}}}
			return out, nil
		}
	}
	return nil, &pgwire.Error{
		SQLState: "40001",
		Message:  fmt.Sprintf("other transactions used the sequence in each of %d blocks", leaseAttempts),
		Detail:   "A light node uses only sequence values that are proven to be reserved for it.",
		Hint:     "Retry the transaction.",
	}
}

// beforeLastValue shortens a lease that would reach the end of its sequence, because only the last
// value of such a lease can be proven to belong to it.
func (s *Sender) beforeLastValue(ctx context.Context, l tx.Numbers) *tx.Numbers {
	now, err := s.l.Verified(ctx, 0)
	if err != nil {
		return &l // leased does not depend on this
	}
	if c, err := sequenceState(ctx, now, l.Sequence); err == nil {
		l.Count = min(l.Count, tx.MaxLease)
		_, available := c.Take(now.Catalog().ByID(l.Sequence).Sequence, l.Count+1)
		l.Count = max(available, 2) - 1
	}
	return &l
}

// leased returns the values that a lease reserved in the block at height. sure is false if other
// transactions also advanced the sequence.
func (s *Sender) leased(ctx context.Context, l tx.Numbers, height int64) (
	n tx.Numbers, sure bool, err error,
) {
	before, err := s.l.VerifiedAt(ctx, height-1)
	if err != nil {
		return n, false, err
	}
	after, err := s.l.VerifiedAt(ctx, height)
	if err != nil {
		return n, false, err
	}
	from, err := sequenceState(ctx, before, l.Sequence)
	if err != nil {
		return n, false, err
	}
	to, err := sequenceState(ctx, after, l.Sequence)
	if err != nil {
		return n, false, err
	}
	n, sure = provenLease(before.Catalog().ByID(l.Sequence).Sequence, l, from, to)
	return n, sure, nil
}

// provenLease returns the values that belong to a lease, given the states of its sequence before
// and after the block that applied it.
func provenLease(
	def *catalog.Sequence, l tx.Numbers, from, to writeset.Counter,
) (n tx.Numbers, sure bool) {
	n = tx.Numbers{Sequence: l.Sequence, Epoch: from.Epoch}
	n.First, n.Count = from.Take(def, min(l.Count, tx.MaxLease))
	if _, more := def.After(to.Last); !more && n.Count > 1 {
		// The sequence would be in the same state if others had taken values first.
		n.First, n.Count = to.Last, 1
	}
	return n, n.Count > 0 && from == to
}

// sequenceState returns the state of a sequence.
func sequenceState(
	ctx context.Context, v light.Verified, id uint32,
) (c writeset.Counter, err error) {
	defer recoverError(&err)
	def := v.Catalog().ByID(id)
	if def == nil || def.Sequence == nil {
		return c, fmt.Errorf("sequence %d no longer exists", id)
	}
	v.NewReader(ctx).Unit(units.System(units.KindMeta), nil).ProbeSorted(
		[][]byte{units.SequenceKey(id)}, func(_ int, leaf []byte) {
			c = writeset.DecodeCounter(leaf, def.Sequence)
		})
	return c, nil
}
