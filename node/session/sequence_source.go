package session

import (
	"context"
	"crypto/rand"
	"encoding/binary"

	"weir/app/tx"
	"weir/protocol"
	"weir/protocol/legacy"
	"weir/stream/fn"
)

// VolatileSource supplies one statement with sequence values, the time and the salt of its random
// values. It records them, so that the statement gets the same ones when it runs again and so that
// they can be sent to validators.
type VolatileSource struct {
	Cache *SequenceCache
	// TxnID returns the transaction's ID, from which random values are derived. It is nil for a
	// statement that is not sent, whose seed is then random.
	TxnID func() uint64
	// Last holds the session's last value from each sequence, most recent last.
	Last []tx.Numbers

	Rows uint32 // the number of rows that the statement is known to insert; a minimum for leases

	Local bool // the statement runs only on this node
	// readOnly withholds all values. Temporary sequences need none.
	readOnly bool
	routineLocks

	salt  tx.Numbers // set once the statement has drawn a random value
	clock int64      // set once it has called clock_timestamp()
	// lastClock, if set, points to the session's previous reading.
	lastClock *int64

	sequences map[uint32]*sequenceValues
	order     []uint32 // the sequences, in order of first use
	exhausted uint32   // the sequence whose cached values ran out, or 0
	epoch     uint32   // the epoch of that sequence
}

// sequenceValues holds the values that a statement has taken from one sequence.
type sequenceValues struct {
	ranges []tx.Numbers
	next   int    // index of the range with the next value
	used   uint32 // values already used from that range
	total  uint32
	step   int64
}

// Next returns the next value of a sequence with the given epoch and increment. ok is false if the
// cache has none left, in which case the caller should Refill and run the statement again.
func (d *VolatileSource) Next(sequence, epoch uint32, step int64) (n int64, ok bool) {
	s := d.sequences[sequence]
	if s == nil {
		if d.sequences == nil {
			d.sequences = map[uint32]*sequenceValues{}
		}
		s = &sequenceValues{step: step}
		d.sequences[sequence], d.order = s, append(d.order, sequence)
	}
	if s.next == len(s.ranges) {
		more, ok := tx.Numbers{}, false
		if d.Cache != nil && !d.readOnly {
			more, ok = d.Cache.take(sequence, epoch, 1, step)
		}
		if !ok {
			d.exhausted, d.epoch = sequence, epoch
			return 0, false
		}
		if i := len(s.ranges) - 1; i >= 0 && s.ranges[i].Epoch == more.Epoch &&
			s.ranges[i].First+int64(s.ranges[i].Count)*step == more.First {
			s.ranges[i].Count++
			s.next, s.used = i, s.ranges[i].Count-1
		} else {
			s.ranges = append(s.ranges, more)
		}
	}
	l := s.ranges[s.next]
	n = l.First + int64(s.used)*step
	if s.used++; s.used == l.Count {
		s.next, s.used = s.next+1, 0
	}
	s.total++
	return n, true
}

// Unused returns how many of the values up to last, the state of a sequence, nobody has taken. It
// is 0 for a statement that validators will run again, since they know only the leases.
func (d *VolatileSource) Unused(sequence, epoch uint32, last, step int64) uint32 {
	if d.Cache == nil || !d.Local {
		return 0
	}
	return d.Cache.unused(sequence, epoch, last, step)
}

// Known returns the session's last sequence values, for currval and lastval.
func (d *VolatileSource) Known() []tx.Numbers { return d.Last }

// Rewind makes Next return the recorded values again from the start.
func (d *VolatileSource) Rewind() {
	for _, id := range d.order {
		s := d.sequences[id]
		s.next, s.used, s.total = 0, 0, 0
	}
	d.exhausted, d.wanted = 0, nil
}

// Refill leases more values of the sequence that ran out during the last run. more is false if none
// ran out.
func (d *VolatileSource) Refill(
	ctx context.Context, lease func(ctx context.Context, sequence, count uint32) (tx.Numbers, error),
) (more bool, err error) {
	if d.exhausted == 0 {
		return false, nil
	}
	if d.readOnly {
		return false, cannotWrite("nextval()")
	}
	// a statement that has used many values may need many more
	least := max(d.Rows, 4*d.sequences[d.exhausted].total, 1)
	err = d.Cache.fill(ctx, d.exhausted, d.epoch, least, lease)
	d.Rewind()
	return err == nil, err
}

// Used returns the ranges of values that the statement has used, in order.
func (d *VolatileSource) Used() (out []tx.Numbers) {
	for _, id := range d.order {
		s := d.sequences[id]
		out = append(out, s.ranges[:s.next]...)
		if s.used > 0 {
			part := s.ranges[s.next]
			part.Count = s.used
			out = append(out, part)
		}
	}
	return out
}

// mergeUsed returns the ranges of values that several statements have used, for the statement that
// they are coalesced into.
func mergeUsed(list []*VolatileSource) (out []tx.Numbers) {
	last := map[uint32]int{} // index of each sequence's last range in out
	for _, d := range list {
		for _, n := range d.Used() {
			i, ok := last[n.Sequence]
			if ok && out[i].Epoch == n.Epoch &&
				out[i].First+int64(out[i].Count)*d.sequences[n.Sequence].step == n.First {
				out[i].Count += n.Count
				continue
			}
			last[n.Sequence], out = len(out), append(out, n)
		}
	}
	return out
}

// Entropy returns the nonce and the salt from which validators will derive the random values.
func (d *VolatileSource) Entropy(rules protocol.Rules) (nonce uint64, salt tx.Numbers) {
	switch {
	case d.TxnID == nil:
		return 0, newSalt()
	case rules.Has(legacy.GuessableRandomValues):
		return SecretNonce(d.TxnID()), tx.Numbers{}
	case d.salt == tx.Numbers{}:
		d.salt = newSalt()
	}
	return d.TxnID(), d.salt
}

func newSalt() tx.Numbers {
	var b [16]byte
	_, _ = rand.Read(b[:]) // never fails
	return tx.Numbers{
		Sequence: tx.InputSalt, First: int64(binary.BigEndian.Uint64(b[:])),
		// These must not be 0.
		Epoch: binary.BigEndian.Uint32(b[8:]) | 1, Count: binary.BigEndian.Uint32(b[12:]) | 1,
	}
}

// Time returns the statement's value of clock_timestamp(). It is later than that of the session's
// previous statement, even if no block has been committed in between.
func (d *VolatileSource) Time(c fn.Clock, elapsed int64) int64 {
	if d.clock == 0 {
		if d.clock = c.ReadClock(); d.lastClock != nil {
			d.clock = max(d.clock, *d.lastClock+1)
		}
	}
	if d.lastClock != nil {
		*d.lastClock = d.clock + elapsed
	}
	return d.clock
}

// Inputs returns all that validators need to reproduce the statement's volatile values.
func (d *VolatileSource) Inputs() []tx.Numbers {
	list := d.Used()
	if d.salt != (tx.Numbers{}) {
		list = append(list, d.salt)
	}
	if d.clock != 0 {
		list = append(list, tx.Input(tx.InputClock, d.clock))
	}
	return list
}
