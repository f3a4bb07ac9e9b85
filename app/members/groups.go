package members

import (
	"slices"

	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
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
			offer, rej := s.agreeMembership(who, group, member, st.Revoke)
			if rej != nil {
				return rej
			}
			switch s.pay(1); {
			case offer:
			case graph.Set(group, member, !st.Revoke):
			case st.Revoke:
				s.Notices = append(s.Notices, tx.Notice{
					SQLState: "01000", Message: txt.Sprintf("role %q is not a member of role %q", member, group),
				})
			default:
				s.Notices = append(s.Notices, tx.Notice{
					SQLState: "00000",
					Message:  txt.Sprintf("role %q is already a member of role %q", member, group),
				})
			}
		}
	}
	return s.saveMemberships(graph)
}

// agreeMembership checks one membership for an admin, and reports whether the statement only makes
// or withdraws an offer. Between organisations, the group's offers a membership and the member's
// accepts it, so that nobody can force policies on another's roles, or use up their auth.MaxGroups.
func (s *State) agreeMembership(who auth.Member, group, member string, revoke bool) (
	offer bool, _ *tx.Reject,
) {
	g, rej := s.info(group)
	if rej != nil {
		return false, rej
	}
	m, rej := s.info(member)
	if rej != nil {
		return false, rej
	}
	rej = checkGrantRole(who, g, m, revoke)
	accepts := !revoke && m.Org == who.Org
	if g.Org == m.Org || s.Rules.Has(legacy.MembershipWithoutConsent) || rej != nil && !accepts {
		return false, rej
	}
	granted, err := auth.DirectGroups(s.Auth, member)
	if err != nil || slices.Contains(granted, group) {
		return false, rejection(err)
	}
	offers := !revoke && !accepts
	was, err := auth.SetOffer(s.Auth, group, member, offers)
	switch {
	case err != nil:
		return false, rejection(err)
	case accepts && !was:
		return false, rej
	case offers:
		s.Notices = append(s.Notices, tx.Notice{
			SQLState: "01000",
			Message: txt.Sprintf("role %q is not a member of role %q until %q accepts",
				member, group, m.Org),
			Hint: "It accepts by running the same statement.",
		})
	}
	return offers || revoke && was, nil
}

// checkGrantRole checks that an admin may grant or revoke a role. The member's organisation can end
// a membership too.
func checkGrantRole(who auth.Member, g, m *auth.Info, revoke bool) (rej *tx.Reject) {
	switch {
	case g.Org == "" && g.Rights.Has(auth.NoLogin): // leaving it would evade its policies
		rej = tx.RejectSQL("0LP01", txt.Sprintf("role %q has the members of a joint role", g.Name))
		rej.Hint = "A script changes those with ALTER ROLE ... JOINT."
	case revoke && m.Org == who.Org:
	case g.Org != who.Org:
		return foreignRole(g)
	case revoke:
	case g.Organisation():
		rej = tx.RejectSQL("0LP01", txt.Sprintf("organisation %q cannot be granted to a role", g.Name))
		rej.Hint = "Create a sub-role, grant privileges to it, and grant that role."
	case m.Org == "" || m.Joint():
		// The group's organisation could then decide alone which policies apply to a joint view.
		rej = tx.RejectSQL("0LP01", txt.Sprintf("role %q cannot be a member of another role", m.Name))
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
		restricted, _ := auth.SchemaRestricted(s.Auth, r.Schema)
		// For each relation, one lookup per group: listing grants would cost what others have granted.
		reads := func(group string) bool {
			g, _ := auth.LoadGrant(s.Auth, r.ID, group)
			return g.Rights.Has(auth.Select)
		}
		if r.Of == 0 && (restricted || isChanged(r.Owner) || slices.ContainsFunc(changed, reads)) {
			s.Regranted = append(s.Regranted, r.ID)
		}
	}
	return nil
}
