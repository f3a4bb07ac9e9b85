package members

import (
	"strconv"

	"weir/app/auth"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/stream/catalog"
)

// MayStop judges who suspends a view or resumes it, beside its owner: the network may, by a vote,
// and what a vote has suspended only a vote resumes.
func (s *State) MayStop(who auth.Member, def *catalog.Relation, resume bool) *tx.Reject {
	st := s.Status[s.Upcoming(def.ID)]
	if who.Network || !resume || st == nil || st.Reason != replicated.ReasonVoted {
		return nil
	}
	return SuspendedByVote(def)
}

// SuspendedByVote rejects a statement that would restart a view which a vote has suspended.
func SuspendedByVote(def *catalog.Relation) *tx.Reject {
	rej := tx.RejectSQL("42501", "the network has suspended "+strconv.Quote(def.Name)+" by a vote")
	rej.Hint = "Propose to resume it: CALL propose('ALTER MATERIALIZED VIEW ... RESUME')."
	return rej
}

// StopReason is why a view is suspended that somebody has stopped.
func StopReason(who auth.Member) string {
	if who.Network {
		return replicated.ReasonVoted
	}
	return replicated.ReasonGoverned
}
