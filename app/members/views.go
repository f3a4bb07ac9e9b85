package members

import (
	"weir/app/auth"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/catalog"
)

// MayStop checks, in addition to ownership, that who may suspend or resume a view. The network
// always may, and only a vote can resume a view that a vote has suspended.
func (s *State) MayStop(who auth.Member, def *catalog.Relation, resume bool) *tx.Reject {
	st := s.Status[s.Upcoming(def.ID)]
	if who.Network || !resume || st == nil || st.Reason != replicated.ReasonVoted {
		return nil
	}
	return SuspendedByVote(def)
}

// SuspendedByVote returns the rejection for a statement that would restart a view suspended by
// vote.
func SuspendedByVote(def *catalog.Relation) *tx.Reject {
	rej := tx.RejectSQL("42501", "the network has suspended "+txt.Quote(def.Name)+" by a vote")
	rej.Hint = "Propose to resume it: CALL propose('ALTER MATERIALIZED VIEW ... RESUME')."
	return rej
}

// StopReason returns the reason to record when who suspends a view.
func StopReason(who auth.Member) string {
	if who.Network {
		return replicated.ReasonVoted
	}
	return replicated.ReasonGoverned
}
