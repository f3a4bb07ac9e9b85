package sysunits

import (
	"encoding/binary"
	"slices"
)

// Erased is a range of complete batches of a stream that ERASE has removed. They are unreadable
// from the block of the request on. The payloads are deleted from the ledger only at the second
// checkpoint after that, so that a node that falls back to the previous checkpoint never finds a
// payload missing without a record of its erasure.
//
//	requested ──▶ checkpointed ──▶ done, at the following checkpoint
type Erased struct {
	First, End   uint64 // range of log leaves
	Offset, Last uint64 // range of offsets; Last is exclusive
	Height       int64  // of the request
	At, Deadline int64  // block times
	State        byte
	Done         int64 // height of the checkpoint that deleted the payloads
}

// The states of an erasure.
const (
	EraseRequested    = 0
	EraseCheckpointed = 1
	EraseDone         = 2
)

// Encode returns End, Offset, Last, Height, At, Deadline and Done as big-endian 64-bit integers,
// followed by State.
func (e *Erased) Encode() []byte {
	var b []byte
	for _, n := range []uint64{
		e.End, e.Offset, e.Last, uint64(e.Height), uint64(e.At), uint64(e.Deadline), uint64(e.Done),
	} {
		b = binary.BigEndian.AppendUint64(b, n)
	}
	return append(b, e.State)
}

const erasureSize = 7*8 + 1

// DecodeErasure decodes the result of Encode for the erasure that starts at leaf first.
func DecodeErasure(first uint64, b []byte) (e Erased, ok bool) {
	if len(b) != erasureSize {
		return e, false
	}
	at := func(i int) uint64 { return binary.BigEndian.Uint64(b[8*i:]) }
	e = Erased{
		First: first, End: at(0), Offset: at(1), Last: at(2), Height: int64(at(3)),
		At: int64(at(4)), Deadline: int64(at(5)), Done: int64(at(6)), State: b[7*8],
	}
	return e, e.End > e.First && e.Last > e.Offset && e.State <= EraseDone
}

// Due reports whether the erasure requires a checkpoint at block time now. The first is due halfway
// to the deadline, and the second at the deadline.
func (e *Erased) Due(now int64) bool {
	return e.State == EraseRequested && e.At+(e.Deadline-e.At)/2 <= now ||
		e.State == EraseCheckpointed && e.Deadline <= now
}

// Expired reports whether the rows are unreadable even at heights before the request.
func (e *Erased) Expired(now int64) bool { return e.State == EraseDone || e.Deadline <= now }

// Pending reports whether the payloads have yet to be deleted.
func (e Erased) Pending() bool { return e.State != EraseDone }

// ErasedAt returns the erasure that covers a leaf, or nil.
func ErasedAt(list []Erased, leaf uint64) *Erased {
	i, _ := slices.BinarySearchFunc(list, leaf, func(e Erased, leaf uint64) int {
		if e.End <= leaf {
			return -1
		}
		return 1
	})
	if i < len(list) && list[i].First <= leaf {
		return &list[i]
	}
	return nil
}
