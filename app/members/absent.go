package members

import (
	"encoding/hex"
	"slices"

	"weir/app/auth"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/protocol/feature"
	"weir/stream/sql"
)

// Absent is the state of an organisation that was left out of a recovery. It keeps its roles,
// objects and places in joint roles, but has no vote and no node, and no key acts for its roles. A
// vote either admits it again, or removes it.
const Absent = "absent"

func (s *State) isAbsent(org string) bool {
	if !s.Rules.Supports(feature.AbsentMembers) {
		return false
	}
	row := s.Row(&Orgs, text(org))
	return row != nil && row[1].S == Absent
}

// markRoles sets auth.Membership.Absent for an organisation and its sub-roles, and returns them.
func (s *State) markRoles(org string, absent bool) (roles []string) {
	all, err := auth.List(s.Auth)
	invariant.Check(err == nil, "the roles cannot be read: %v", err)
	s.pay(len(all))
	for _, i := range all {
		if i.Org == org {
			i.Absent, roles = absent, append(roles, i.Name)
			auth.SetMembership(s.Auth, i.Name, i.Membership)
		}
	}
	return roles
}

// setAbsent leaves an organisation out. Its producers are closed, so that they do not hold back
// watermarks.
func (s *State) setAbsent(org string) {
	roles := s.markRoles(org, true)
	s.removeNodesOf(org)
	s.unbondAll(roles)
	s.Put(&Orgs, text(org), text(Absent), number(s.Height))
	s.deferred = append(s.deferred, func() {
		s.CloseProducers(replicated.AllStreams, roles, s.ClosingLimit())
	})
}

// readmit executes CREATE ROLE for an absent organisation. Its former admin keys may be the reason
// why it was left out, so only those that were voted on remain.
func (s *State) readmit(c *sql.CreateRole) *tx.Reject {
	s.markRoles(c.Name, false)
	old, err := auth.KeysOf(s.Auth, c.Name)
	invariant.Check(err == nil, "the keys of %q cannot be read: %v", c.Name, err)
	s.pay(len(old))
	for _, k := range slices.DeleteFunc(old, func(k auth.RoleKey) bool { return !k.Admin }) {
		auth.RemoveKey(s.Auth, c.Name, k.Key)
		s.Delete(&Keys, text(c.Name), text(hex.EncodeToString(k.Key[:])))
	}
	s.withdrawApprovals(c.Name)
	org, _ := s.info(c.Name)
	return s.admit(org, c.Admins)
}
