package members

import (
	"fmt"
	"slices"

	"weir/app/auth"
	"weir/app/tx"
	"weir/protocol/feature"
	"weir/stream/sql"
)

// grantRole executes GRANT role TO role, and REVOKE role FROM role.
func grantRole(s *State, who auth.Member, st *sql.GrantRole) *tx.Reject {
	if rej := rejection(who.CheckAdmin()); rej != nil {
		return rej
	}
	graph, err := auth.LoadMemberships(s.Auth)
	if rej := rejection(err); rej != nil {
		return rej
	}
	for _, group := range st.Groups {
		for _, member := range st.Members {
			if rej := s.checkGrantRole(who, group, member, st.Revoke); rej != nil {
				return rej
			}
			switch s.pay(1); {
			case graph.Set(group, member, !st.Revoke):
			case st.Revoke:
				s.Notices = append(s.Notices, tx.Notice{
					SQLState: "01000", Message: fmt.Sprintf("role %q is not a member of role %q", member, group),
				})
			default:
				s.Notices = append(s.Notices, tx.Notice{
					SQLState: "00000",
					Message:  fmt.Sprintf("role %q is already a member of role %q", member, group),
				})
			}
		}
	}
	return s.saveMemberships(graph)
}

// checkGrantRole checks one membership for an admin. The member's organisation can end it too, so
// that nobody can force policies on its roles, or use up their auth.MaxGroups.
func (s *State) checkGrantRole(who auth.Member, group, member string, revoke bool) *tx.Reject {
	g, rej := s.info(group)
	if rej != nil {
		return rej
	}
	m, rej := s.info(member)
	switch {
	case rej != nil:
		return rej
	case revoke && m.Org == who.Org:
	case g.Org != who.Org:
		return foreignRole(g)
	case revoke:
	case g.Organisation():
		rej = tx.RejectSQL("0LP01", fmt.Sprintf("organisation %q cannot be granted to a role", group))
		rej.Hint = "Create a sub-role, grant privileges to it, and grant that role."
	case m.Org == "" || m.Joint():
		// The group's organisation could then decide alone which policies apply to a joint view.
		rej = tx.RejectSQL("0LP01", fmt.Sprintf("role %q cannot be a member of another role", member))
		rej.Hint = "It belongs to no single organisation. Grant the privileges to it directly."
	}
	return rej
}

// joinGroups completes CREATE ROLE ... IN ROLE, which may name the role's organisation too.
func (s *State) joinGroups(who auth.Member, c *sql.CreateRole) *tx.Reject {
	groups := slices.DeleteFunc(slices.Clone(c.Groups), func(g string) bool { return g == who.Org })
	if len(groups) == 0 {
		return nil
	}
	for _, name := range groups {
		if g, _ := s.info(name); g != nil && g.Organisation() {
			return foreignSubRole(name)
		}
	}
	return grantRole(s, who, &sql.GrantRole{Groups: groups, Members: []string{c.Name}})
}

// endMemberships ends the memberships in and of roles that are being dropped.
func (s *State) endMemberships(roles []string) {
	if s.Rules.Supports(feature.RoleMembership) {
		graph, err := auth.LoadMemberships(s.Auth)
		s.mustSucceed(rejection(err))
		graph.Remove(roles)
		s.mustSucceed(s.saveMemberships(graph))
	}
}

// saveMemberships stores a changed graph, and adds to Regranted.
func (s *State) saveMemberships(graph *auth.Memberships) *tx.Reject {
	changed, err := graph.Save(s.Auth, s.pay)
	if err != nil || len(changed) == 0 {
		return rejection(err)
	}
	s.Regrouped = true
	isChanged := func(role string) bool {
		_, found := slices.BinarySearch(changed, role)
		return found
	}
	s.pay(s.Defined.Len())
	for _, r := range s.Defined.All() {
		// For each relation, one lookup per group: listing grants would cost what others have granted.
		if r.Of == 0 && (isChanged(r.Owner) || slices.ContainsFunc(changed, func(group string) bool {
			g, _ := auth.LoadGrant(s.Auth, r.ID, group)
			return g.Rights.Has(auth.Select)
		})) {
			s.Regranted = append(s.Regranted, r.ID)
		}
	}
	return nil
}
