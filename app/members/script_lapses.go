package members

import (
	"encoding/binary"
	"slices"

	"weir/app/auth"
	"weir/app/joint"
	"weir/app/tx"
)

// Lapsed is the state of a script that can no longer run, because a dependency has changed.
const Lapsed = "lapsed"

// Lapse is a script that can no longer run.
type Lapse struct {
	Proposal int64
	Cause    string
}

// A review goes through the open proposals in ascending order, over as many blocks as it needs. It
// is stored under auth.LapseKey(0) as the u64 proposal at which it continues, and a byte that is 1
// if something has changed meanwhile, so that another must follow.
var reviewKey = auth.LapseKey(0)

// RequestReview notes that a dependency of some script may have changed.
func (s *State) RequestReview() {
	if _, open := auth.LoadProposals(s.Auth); len(open) == 0 {
		return
	}
	review := make([]byte, 8+1)
	if copy(review, s.Auth.Get(reviewKey)); binary.BigEndian.Uint64(review) != 0 {
		review[8] = 1
	}
	s.Auth.Set(reviewKey, review)
}

// CloseLapsed continues the review, if there is one, until exhausted reports true.
func (s *State) CloseLapsed(exhausted func() bool) {
	review := s.Auth.Get(reviewKey)
	if review == nil {
		return
	}
	next, again := int64(binary.BigEndian.Uint64(review)), review[8]
	_, open := auth.LoadProposals(s.Auth)
	from, _ := slices.BinarySearch(open, next)
	for _, id := range open[from:] {
		if exhausted() {
			s.Auth.Set(reviewKey, append(binary.BigEndian.AppendUint64(nil, uint64(id)), again))
			return
		}
		if cause := s.Joint().Outdated(s.Defined, id, unwritten); cause != "" {
			s.RecordLapse(Lapse{id, cause})
		}
	}
	if s.Auth.Delete(reviewKey); again != 0 {
		s.RequestReview()
	}
}

func unwritten(uint32) bool { return false }

// RecordLapse closes a script that has lapsed, or corrects the state of one that has failed for it.
func (s *State) RecordLapse(l Lapse) {
	state := s.Row(&Proposals, number(l.Proposal))[proposalState].S
	if state == Open || state == Approved || state == Failed {
		s.close(l.Proposal, Lapsed, joint.StateLapsed)
		s.Auth.Set(auth.LapseKey(l.Proposal), []byte(l.Cause))
	}
}

// CheckNotLapsed rejects a proposal that has the state Lapsed, with the cause.
func (s *State) CheckNotLapsed(id int64) *tx.Reject {
	if p := s.Row(&Proposals, number(id)); p == nil || p[proposalState].S != Lapsed {
		return nil
	}
	return joint.Lapsed(id, string(s.Auth.Get(auth.LapseKey(id))))
}

// Cancelled returns the other scripts that lapse with what the transaction has done so far for sc,
// except for those that are due before sc. written reports whether it has changed the rows of a
// relation. The list is complete unless exhausted has reported true.
func (s *State) Cancelled(sc *Script, written func(uint32) bool, exhausted func() bool) (
	out []Lapse, complete bool,
) {
	_, open := auth.LoadProposals(s.Auth)
	for _, id := range open {
		if exhausted() {
			return out, false
		}
		cause := s.Joint().Outdated(s.Defined, id, written)
		if id == sc.ID || cause == "" || s.Joint().Outdated(s.Catalog, id, unwritten) != "" {
			continue
		}
		at := s.Row(&Scripts, number(id))[scriptRunAt].I
		if due := s.schedule(id, at).TryAt; at == 0 || due > sc.At || due == sc.At && id > sc.ID {
			out = append(out, Lapse{id, cause})
		}
	}
	return out, true
}
