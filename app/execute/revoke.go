package execute

import (
	"weir/app/ddl"
	"weir/app/replicated"
	"weir/app/sysunits"
	"weir/protocol/legacy"
	"weir/stream/catalog"
)

// stopUnauthorized suspends the views downstream of the changed relations whose owners may no
// longer read their inputs. It returns those that were not already suspended for that reason.
func (b *blockState) stopUnauthorized(changed []uint32) (stopped []uint32) {
	return b.stopViews(ddl.Unauthorized(b.s, changed))
}

func (b *blockState) stopViews(unauthorized []uint32) (stopped []uint32) {
	for _, id := range unauthorized {
		next := b.x.Upcoming(id)
		st := b.x.Status[next] // nil if the transaction has yet to create it
		if st != nil && !b.imposed(st.Reason) && !b.awaitsResume(id) && !b.awaitsResume(next) {
			b.Halt(id, replicated.ReasonRevoked)
			stopped = append(stopped, id)
		} else if next != id && !b.x.Rules.Has(legacy.ReplacementStalls) {
			for _, v := range []uint32{id, next} { // one of the two queries may still run
				if !b.x.Replaced(v) && !b.awaitsResume(v) {
					b.suspend(v, replicated.ReasonRevoked)
				}
			}
		}
	}
	return stopped
}

// imposed reports whether the owner of a view cannot lift a suspension with this reason alone. Such
// a reason overrides all others and survives a rebuild.
func (b *blockState) imposed(reason string) bool {
	return reason == replicated.ReasonRevoked ||
		reason == replicated.ReasonVoted && !b.x.Rules.Has(legacy.OwnerLiftsVotedSuspension)
}

// impose records an imposed reason for a view that the engine has suspended, possibly earlier and
// for another reason. VOTED and ERASED override REVOKED, since RESUME always checks privileges.
func (b *blockState) impose(id uint32, reason string) {
	was := b.x.Status[id].Reason
	if (b.imposed(reason) || reason == sysunits.ReasonErased) && was != replicated.ReasonVoted &&
		(was != sysunits.ReasonErased || reason != replicated.ReasonRevoked) {
		b.x.SetState(id, catalog.Suspended, reason)
	}
	if reason == replicated.ReasonGoverned &&
		(b.mayContinue(id) && !b.awaitsResume(id) || b.overflown(id)) {
		b.x.SetState(id, catalog.Suspended, reason) // or it would continue by itself
	}
}
