package replicated

import "weir/app/entries"

// Erased is a run of whole batches of a stream whose rows were erased.
type Erased = entries.Erased

// The states of an erasure: see entries.
const (
	EraseRequested = entries.EraseRequested
	EraseAgreed    = entries.EraseAgreed
	EraseDone      = entries.EraseDone
)

// Pending is the first offset of a stream whose erasure is not done: retention waits for it, so
// that the deadline holds.
func (s *Segments) Pending() (uint64, bool) {
	for i := range s.Erased {
		if e := &s.Erased[i]; e.State != EraseDone {
			return e.Offset, true
		}
	}
	return 0, false
}

// Erased lists the erasures of a stream.
func (x *State) Erased(id uint32) []Erased {
	if s := x.Segments[id]; s != nil {
		return s.Erased
	}
	return nil
}
