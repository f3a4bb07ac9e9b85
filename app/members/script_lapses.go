package members

import (
	"encoding/binary"
	"slices"

	"weir/app/auth"
	"weir/app/joint"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/catalog"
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

// CheckScriptInputs rejects a statement with which an owner would stop a script that it cannot stop
// with its vote, or has approved. changed is after.Changed(before).
func (s *State) CheckScriptInputs(
	before, after *catalog.Catalog, changed []uint32, signer auth.Member,
) *tx.Reject {
	c := s.Joint()
	changed = slices.DeleteFunc(slices.Clone(changed), func(id uint32) bool {
		return !c.ChangesInput(before.Object(id), after.Object(id))
	})
	if len(changed) == 0 {
		return nil
	}
	c.Scope = nil // that of the signer's script
	_, open := auth.LoadProposals(s.Auth)
	for _, id := range open {
		sc := s.Script(id)
		if sc == nil || slices.Contains(signer.Parties, sc.Role) {
			continue
		}
		for _, input := range changed {
			if o := before.Object(input); s.holds(sc, o) && slices.ContainsFunc(
				c.Names(before, sc.Text, sc.Role),
				func(id uint32) bool { return joint.Whole(before.Object(id)) == input },
			) {
				rej := tx.RejectSQL("2BP01", txt.Sprintf("cannot change %s, because proposal %d names it",
					joint.Describe(before, o), id))
				rej.Hint = "Wait until that has run, or enough members have voted against it. " +
					joint.HintPropose(sc.Role)
				return rej
			}
		}
	}
	return nil
}

// holds reports whether a script keeps an input from being changed, if it names it.
func (s *State) holds(sc *Script, o catalog.Object) bool {
	approved := s.Row(&Proposals, number(sc.ID))[proposalState].S == Approved
	if slices.Contains(sc.Parties, s.Joint().Party(o.Owner())) {
		return approved
	}
	return s.Joint().Pins(sc.Role, o.ID()) && (approved || s.count(sc.ID, sc.Parties).canPass)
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
