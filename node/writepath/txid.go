package writepath

import (
	"crypto/rand"
	"encoding/binary"
	"sync"
	"sync/atomic"
)

// Transaction statuses, as pg_xact_status returns them.
const (
	InProgress = "in progress"
	Committed  = "committed"
	Aborted    = "aborted"
)

// A transaction ID is the nonce of the signed transaction, and a non-negative bigint in SQL:
//
//	bits 29 to 62  the last height at which the transaction can be applied
//	bits  0 to 28  a tag chosen by the sender, possibly empty, followed by a counter
const (
	heightBits = 34
	serialBits = 29
)

// IDGenerator issues transaction IDs. The zero value is ready for concurrent use. The counter
// starts at a random value, so that a process that restarts within one block is unlikely to repeat
// an ID.
type IDGenerator struct {
	seed    sync.Once
	counter atomic.Uint64
}

// Next returns an ID that is valid up to height until, with a tag that is tagBits wide.
func (g *IDGenerator) Next(until, tag uint64, tagBits int) uint64 {
	return g.NextRange(until, tag, tagBits, 1)
}

// NextRange is Next for the first of count consecutive IDs, which must be far fewer than the
// counter has values.
func (g *IDGenerator) NextRange(until, tag uint64, tagBits, count int) uint64 {
	g.seed.Do(func() {
		var start [8]byte
		_, _ = rand.Read(start[:]) // never fails
		g.counter.Store(binary.BigEndian.Uint64(start[:]))
	})
	counterBits := serialBits - tagBits
	for before := uint64(count - 1); ; { // a range must not wrap around into the tag
		if last := g.counter.Add(uint64(count)) & (1<<counterBits - 1); last >= before {
			return until&(1<<heightBits-1)<<serialBits | tag<<counterBits | (last - before)
		}
	}
}

// ValidUntil returns the last height at which the transaction with an ID can be applied.
func ValidUntil(id uint64) uint64 { return id >> serialBits }

// Tag returns the tag of an ID that was issued with the same tagBits.
func Tag(id uint64, tagBits int) uint64 {
	return id & (1<<serialBits - 1) >> (serialBits - tagBits)
}
