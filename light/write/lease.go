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
	"weir/stream/value"
)

// leases is how often numbers are leased anew because others drew from the sequence in the same
// block.
const leases = 10

// lease takes numbers from a sequence. Which ones is no node's word: the sequence has moved by just
// so many in the block that has applied the lease.
func (s *Sender) lease(ctx context.Context, w session.Write) (*session.Outcome, error) {
	for range leases {
		out, err := s.take(ctx, w)
		if err != nil {
			return nil, err
		}
		n, sure, err := s.leased(ctx, *w.Lease, out.Height)
		if err != nil {
			return nil, unsaid(out.Height, err)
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
		Message:  fmt.Sprintf("others drew from the sequence in each of %d blocks", leases),
		Detail:   "A light node takes only numbers that are proven to be nobody else's.",
		Hint:     "Retry the transaction.",
	}
}

// leased are the numbers that a lease has taken in a block. sure is false if the sequence has moved
// for others too.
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
	from, err := stands(ctx, before, l.Sequence)
	if err != nil {
		return n, false, err
	}
	to, err := stands(ctx, after, l.Sequence)
	if err != nil {
		return n, false, err
	}
	def := before.Catalog().ByID(l.Sequence)
	n = tx.Numbers{Sequence: l.Sequence, Epoch: from.Epoch}
	n.First, n.Count = from.Take(def.Sequence, min(l.Count, tx.MaxLease))
	return n, n.Count > 0 && from == to, nil
}

// stands is where a sequence stands.
func stands(ctx context.Context, v light.Verified, id uint32) (c writeset.Counter, err error) {
	defer caught(&err)
	def := v.Catalog().ByID(id)
	if def == nil || def.Sequence == nil {
		return c, fmt.Errorf("sequence %d is gone", id)
	}
	v.NewReader(ctx).Unit(units.System(units.KindMeta), nil).ProbeSorted(
		[][]byte{units.SequenceKey(id)}, func(_ int, leaf []byte) {
			c = writeset.Decode(leaf, def.Sequence)
		})
	return c, nil
}
