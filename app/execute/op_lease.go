package execute

import (
	"weir/app/auth"
	"weir/app/tx"
	"weir/app/writeset"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/catalog"
	"weir/stream/value"
)

// leaseEffect is a range of values leased from a sequence.
type leaseEffect struct {
	first int64
	count uint32
	epoch uint32
}

// apply returns the lease to the requesting node as one row: first, count, epoch.
func (e leaseEffect) apply(b *blockState, _ int) tx.OpResult {
	return tx.OpResult{Height: b.height, Returned: [][]value.Datum{{
		value.NewInt8(e.first), value.NewInt8(int64(e.count)), value.NewInt8(int64(e.epoch)),
	}}}
}

// checkLease reserves a range of sequence values for optimistic transactions, whose clients see
// those values before the transaction is submitted.
func (b *blockExecutor) checkLease(op *weirv1.Lease) (effect, *tx.Reject) {
	def, err := b.s.Sequence(op.GetSequence(), auth.Insert)
	if err != nil {
		return nil, tx.RejectSQL(err.SQLState, err.Msg)
	}
	c := b.s.Counter(def)
	first, count := c.Take(def.Sequence, min(op.GetCount(), tx.MaxLease))
	if count == 0 {
		err := b.s.AtEnd(def)
		return nil, tx.RejectSQL(err.SQLState, err.Msg)
	}
	b.s.SetCounter(def, c)
	return leaseEffect{first, count, c.Epoch}, nil
}

// leasedNumbers supplies the leased sequence values that a statement carries.
type leasedNumbers struct {
	list    []tx.Numbers
	cursors map[uint32]*leaseCursor // by sequence id, created on first use
}

// leaseCursor is a position in the leased ranges of one sequence.
type leaseCursor struct {
	next int    // index of the current range; -1 if there are none
	used uint32 // values used from that range
}

// Take implements writeset.Leases. A sequence for which the statement carries no values generates
// them itself, which happens if the transaction has created or set it.
func (g *leasedNumbers) Take(id uint32, def *catalog.Sequence, at writeset.Counter) (
	int64, bool, *value.Error,
) {
	p := g.cursors[id]
	if p == nil {
		p = &leaseCursor{}
		g.cursors[id] = p
		if p.find(g.list, id); p.next == len(g.list) {
			p.next = -1
		}
	}
	if p.next < 0 {
		return 0, false, nil
	}
	if p.next == len(g.list) { // the statement needs more values than on the snapshot
		return 0, true, conflictError()
	}
	r := g.list[p.next]
	n := r.First + int64(p.used)*def.Increment
	if r.Epoch != at.Epoch || !at.Issued(def, n) {
		return 0, true, conflictError()
	}
	if p.used++; p.used == r.Count {
		p.next, p.used = p.next+1, 0
		p.find(g.list, id)
	}
	return n, true, nil
}

// find advances to the next non-empty range of sequence id.
func (p *leaseCursor) find(list []tx.Numbers, id uint32) {
	for p.next < len(list) && (list[p.next].Sequence != id || list[p.next].Count == 0) {
		p.next++
	}
}

func conflictError() *value.Error {
	rej := tx.ShownDiffers()
	return value.Errorf(rej.SQLState, "%s", rej.Message)
}
