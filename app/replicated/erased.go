package replicated

import "weir/app/entries"

// Erased is a range of complete batches of a stream that ERASE has removed.
type Erased = entries.Erased

// The states of an erasure; see entries.Erased.
const (
	EraseRequested    = entries.EraseRequested
	EraseCheckpointed = entries.EraseCheckpointed
	EraseDone         = entries.EraseDone
)

// Pending returns the first offset of a stream whose erasure is not finished. Retention waits for
// that erasure, so that its deadline is met.
func (s *Segments) Pending() (uint64, bool) {
	for i := range s.Erased {
		if e := &s.Erased[i]; e.State != EraseDone {
			return e.Offset, true
		}
	}
	return 0, false
}

// Erased returns the erasures of a stream.
func (x *State) Erased(id uint32) []Erased {
	if s := x.Segments[id]; s != nil {
		return s.Erased
	}
	return nil
}
