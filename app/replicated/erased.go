package replicated

import "weir/app/sysunits"

// Erased is a range of complete batches of a stream that ERASE has removed.
type Erased = sysunits.Erased

// The states of an erasure; see sysunits.Erased.
const (
	EraseRequested    = sysunits.EraseRequested
	EraseCheckpointed = sysunits.EraseCheckpointed
	EraseDone         = sysunits.EraseDone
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
