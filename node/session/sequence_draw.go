package session

import (
	"context"
	"crypto/rand"

	"weir/app/tx"
)

// FORMER PACKAGE draws has the numbers of sequences that a node has leased for its sessions.
//
//	validators ── lease ──> Room ── one by one ──> Draw, of one statement ──> its body names them
//
// A statement of a transaction block shows its program numbers before its body comes. So they come
// from leases, which no other node gets: the body is right whatever comes between. A statement that
// runs again takes the numbers that it had.
//
// Nothing here is agreed state. A lease that is not used up leaves a gap.

// Draw is what one statement draws. Run again, it draws the same numbers.
type Draw struct {
	Room *Room
	// Number gives the transaction its number, which random values follow from; nil: they follow from
	// nothing, for a statement that is not sent.
	Number func() uint64
	// Last are the last numbers that the session has drawn, the latest one last.
	Last []tx.Numbers

	Rows uint32 // that the statement is known to make: so many numbers are leased at once

	of    map[uint32]*drawn
	order []uint32 // its sequences, as they were asked
	short uint32   // the sequence that had no number left, 0: none
	epoch uint32   // of it
}

// drawn are the numbers of one sequence.
type drawn struct {
	took []tx.Numbers
	next int    // the lease that gives the next number
	used uint32 // of that
	all  uint32
	step int64
}

// Next gives the next number of a sequence that stands at an epoch; ok is false if none is at hand.
func (d *Draw) Next(sequence, epoch uint32, step int64) (n int64, ok bool) {
	s := d.of[sequence]
	if s == nil {
		if d.of == nil {
			d.of = map[uint32]*drawn{}
		}
		s = &drawn{step: step}
		d.of[sequence], d.order = s, append(d.order, sequence)
	}
	if s.next == len(s.took) {
		more, ok := tx.Numbers{}, false
		if d.Room != nil {
			more, ok = d.Room.take(sequence, epoch, 1, step)
		}
		if !ok {
			d.short, d.epoch = sequence, epoch
			return 0, false
		}
		if i := len(s.took) - 1; i >= 0 && s.took[i].Epoch == more.Epoch &&
			s.took[i].First+int64(s.took[i].Count)*step == more.First {
			s.took[i].Count++
			s.next, s.used = i, s.took[i].Count-1
		} else {
			s.took = append(s.took, more)
		}
	}
	l := s.took[s.next]
	n = l.First + int64(s.used)*step
	if s.used++; s.used == l.Count {
		s.next, s.used = s.next+1, 0
	}
	s.all++
	return n, true
}

// Known are the last numbers that the session has drawn.
func (d *Draw) Known() []tx.Numbers { return d.Last }

// Again begins from the first number.
func (d *Draw) Again() {
	for _, id := range d.order {
		s := d.of[id]
		s.next, s.used, s.all = 0, 0, 0
	}
	d.short = 0
}

// Fill leases what was missing when the statement ran; more is false if nothing was.
func (d *Draw) Fill(
	ctx context.Context, lease func(ctx context.Context, sequence, count uint32) (tx.Numbers, error),
) (more bool, err error) {
	if d.short == 0 {
		return false, nil
	}
	least := max(d.Rows, 4*d.of[d.short].all, 1) // one that has needed so many may need more
	err = d.Room.fill(ctx, d.short, d.epoch, least, lease)
	d.Again()
	return err == nil, err
}

// Took are the numbers that the statement has used, in order.
func (d *Draw) Took() (out []tx.Numbers) {
	for _, id := range d.order {
		s := d.of[id]
		out = append(out, s.took[:s.next]...)
		if s.used > 0 {
			part := s.took[s.next]
			part.Count = s.used
			out = append(out, part)
		}
	}
	return out
}

// Together are the numbers that several statements have used, for one that does the same.
func Together(list []*Draw) (out []tx.Numbers) {
	last := map[uint32]int{} // where the numbers of a sequence end
	for _, d := range list {
		for _, n := range d.Took() {
			i, ok := last[n.Sequence]
			if ok && out[i].Epoch == n.Epoch &&
				out[i].First+int64(out[i].Count)*d.of[n.Sequence].step == n.First {
				out[i].Count += n.Count
				continue
			}
			last[n.Sequence], out = len(out), append(out, n)
		}
	}
	return out
}

// Seed is what random values follow from, for a body of a signer; see staged.SeedOf.
func (d *Draw) Seed(of func(nonce uint64) []byte) []byte {
	if d.Number != nil {
		return of(d.Number())
	}
	var b [32]byte
	_, _ = rand.Read(b[:]) // never fails
	return b[:]
}
