package members

import (
	"cmp"
	"slices"
	"strings"

	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/feature"
)

// The members of a joint role are those of a group with its name and groupSuffix. The group belongs
// to no organisation, so nobody can grant it, give it objects or act as it.
const groupSuffix = "_members"

// hasGroup reports whether a joint role has its group. One from protocol version 4 may lack it.
func (s *State) hasGroup(role string) bool {
	if !s.Rules.Supports(feature.MemberGroups) {
		return false
	}
	i, rej := s.info(role + groupSuffix)
	return rej == nil && i.Org == ""
}

// checkGroupNameFree rejects a new joint role whose group could not be created.
func (s *State) checkGroupNameFree(role string) *tx.Reject {
	if !s.Rules.Supports(feature.MemberGroups) {
		return nil
	}
	rej := cmp.Or(s.checkNameFree(role+groupSuffix), s.CheckNameUnreserved(role+groupSuffix))
	if rej != nil {
		rej.Detail = txt.Sprintf("That would be the group of the members of %q.", role)
	}
	return rej
}

// checkNoGroupName rejects a name for a new role if the group of a joint role has it, or is to get
// it. Privileges that are meant for the members would go to that role.
func (s *State) checkNoGroupName(name string) *tx.Reject {
	role, ok := strings.CutSuffix(name, groupSuffix)
	if !ok || !s.Rules.Supports(feature.MemberGroups) ||
		s.jointRole(role) == nil && s.CheckNameUnreserved(role) == nil {
		return nil
	}
	return tx.RejectSQL("42939", txt.Sprintf("role name %q is reserved for the members of %q",
		name, role))
}

// syncGroup gives the group of a joint role its new members, and creates it if its name is free.
func (s *State) syncGroup(role string, old, now []string) *tx.Reject {
	group := role + groupSuffix
	if !s.hasGroup(role) {
		if !s.Rules.Supports(feature.MemberGroups) || s.checkNameFree(group) != nil {
			return nil
		}
		auth.SaveInfo(s.Auth, auth.Info{Name: group, Rights: auth.NoLogin})
	}
	graph, err := auth.LoadMemberships(s.Auth)
	s.mustSucceed(rejection(err))
	for _, org := range slices.Concat(old, now) {
		graph.Set(group, org, slices.Contains(now, org))
	}
	return s.saveMemberships(graph)
}
