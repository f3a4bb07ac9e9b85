package execute

import (
	"weir/app/ddl"
	"weir/app/replicated"
	"weir/stream/catalog"
)

// regrantPasses is as how many passes over the catalog the checks after a change of rights count.
const regrantPasses = 8

// stopUnauthorized suspends the views below some relations whose owners may no longer read their
// inputs, and returns those that were not suspended for that reason already.
func (b *Block) stopUnauthorized(changed []uint32) (stopped []uint32) {
	for _, id := range ddl.Unauthorized(b.s, changed) {
		st := b.x.Status[b.x.Upcoming(id)]
		if st != nil && !b.imposed(st.Reason) { // nil: the body has yet to define it
			b.Halt(id, replicated.ReasonRevoked)
			stopped = append(stopped, id)
		}
	}
	return stopped
}

// imposed reports whether a view is suspended for a reason that its owner cannot lift alone. Such a
// reason replaces any other one, and survives a rebuild of the view.
func (b *Block) imposed(reason string) bool {
	return reason == replicated.ReasonRevoked ||
		reason == replicated.ReasonVoted && b.x.Rules.VotedSuspensions
}

// impose records such a reason for a view that the engine has stopped, perhaps earlier and for
// another one. VOTED outranks REVOKED, since RESUME checks the rights in any case.
func (b *Block) impose(id uint32, reason string) {
	if b.imposed(reason) && b.x.Status[id].Reason != replicated.ReasonVoted {
		b.x.SetState(id, catalog.Suspended, reason)
	}
}
