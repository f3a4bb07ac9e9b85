package entries

import (
	"encoding/binary"
	"slices"
)

// Erased is a run of whole batches of a stream whose rows were erased. From the block of its
// request on no one reads them. The payloads leave the ledger one checkpoint later: a node that
// goes back to the checkpoint before must never meet a payload that is gone and was not erased yet.
//
//	requested ──▶ agreed: a checkpoint has it ──▶ erased: with the next checkpoint
type Erased struct {
	First, End   uint64 // leaves
	Offset, Last uint64 // of the first row, and behind the last one
	Height       int64  // of the request
	At, Deadline int64  // block times
	State        byte
	Done         int64 // height of the checkpoint that erased the payloads
}

// The states of an erasure.
const (
	EraseRequested = 0
	EraseAgreed    = 1
	EraseDone      = 2
)

// Encode writes end, offset, last u64, height, times, done i64, state.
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

// DecodeErasure reads what Encode wrote for the erasure that begins at a leaf.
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

// Due reports whether an erasure needs a checkpoint now: the first one when half of its time has
// passed, the second one at its deadline. Both are timers.
func (e *Erased) Due(now int64) bool {
	return e.State == EraseRequested && e.At+(e.Deadline-e.At)/2 <= now ||
		e.State == EraseAgreed && e.Deadline <= now
}

// Expired reports whether the rows are unreadable also at the heights before the request.
func (e *Erased) Expired(now int64) bool { return e.State == EraseDone || e.Deadline <= now }

// Waits reports whether the payloads are still there.
func (e Erased) Waits() bool { return e.State != EraseDone }

// ErasedAt returns the erasure that covers a leaf, nil if none does.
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
