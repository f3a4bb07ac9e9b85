package execute

import (
	"weir/app/auth"
	"weir/app/tx"
	"weir/app/writeset"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/catalog"
	"weir/stream/value"
)

// leased is an operation that has taken numbers from a sequence.
type leased struct {
	first int64
	count uint32
	epoch uint32
}

// apply tells the node whose session waits: first, count, epoch.
func (e leased) apply(b *Block, _ int) tx.OpResult {
	return tx.OpResult{Height: b.height, Returned: [][]value.Datum{{
		value.NewInt8(e.first), value.NewInt8(int64(e.count)), value.NewInt8(int64(e.epoch)),
	}}}
}

// checkLease takes numbers from a sequence, for statements of transaction blocks: a program is
// shown them before its body comes.
func (b *Block) checkLease(op *weirv1.Lease) (effect, *tx.Reject) {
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
	return leased{first, count, c.Epoch}, nil
}

// given are the numbers that a statement brings with it.
type given struct {
	list []tx.Numbers
	at   map[uint32]*place // of each sequence that was asked
}

// place is how far the numbers of a sequence are used up.
type place struct {
	next int    // its next range
	used uint32 // of that
}

// Take implements staged.Leases. A sequence of which the statement brings none gives its own: the
// body has made it, or set it.
func (g *given) Take(id uint32, def *catalog.Sequence, at writeset.Counter) (
	int64, bool, *value.Error,
) {
	p := g.at[id]
	if p == nil {
		p = &place{}
		g.at[id] = p
		if p.find(g.list, id); p.next == len(g.list) {
			p.next = -1
		}
	}
	if p.next < 0 {
		return 0, false, nil
	}
	if p.next == len(g.list) { // the statement makes more rows than its program was shown
		return 0, true, differs()
	}
	r := g.list[p.next]
	n := r.First + int64(p.used)*def.Increment
	if r.Epoch != at.Epoch || !at.Gave(def, n) {
		return 0, true, differs()
	}
	if p.used++; p.used == r.Count {
		p.next, p.used = p.next+1, 0
		p.find(g.list, id)
	}
	return n, true, nil
}

// find goes on to the next range of a sequence.
func (p *place) find(list []tx.Numbers, id uint32) {
	for p.next < len(list) && (list[p.next].Sequence != id || list[p.next].Count == 0) {
		p.next++
	}
}

func differs() *value.Error {
	rej := tx.ShownDiffers()
	return value.Errorf(rej.SQLState, "%s", rej.Message)
}
