package auth

import (
	"maps"
	"slices"

	"weir/app/tx"
	"weir/internal/txt"
)

// A role that has been granted to another is one of that role's groups. Membership confers the
// group's privileges, and lets the member run statements as the group. It never confers keys,
// votes, stake or quotas. Only sub-roles can be granted, so nobody can act as an organisation, a
// joint role or the network through it.

// MaxGroups is the number of roles of which one role can be a member, directly or indirectly. It
// bounds the lookups of a privilege check.
const MaxGroups = 32

func grantedKey(role string) []byte { return append([]byte{kindGranted}, role...) }
func groupsKey(role string) []byte  { return append([]byte{kindGroups}, role...) }

// Peeker is a metered Reader that can tell free of charge whether a key exists.
type Peeker interface{ Peek(key []byte) bool }

// Groups returns the roles of which a role is a member, directly or indirectly, in ascending order.
// It is free for a role that has none, so that the work of earlier protocol versions is unchanged.
func Groups(r Reader, role string) ([]string, error) {
	if p, ok := r.(Peeker); role == "" || ok && !p.Peek(groupsKey(role)) {
		return nil, nil
	}
	e, _, err := load(r, groupsKey(role))
	return e.names, err
}

// WithGroupsOf returns a Reader of the grants in one state and of the memberships in another.
func WithGroupsOf(grants, groups Reader) Reader { return mixedReader{grants, groups} }

type mixedReader struct{ grants, groups Reader }

func (m mixedReader) Probe(key []byte) ([]byte, bool, error) {
	if key[0] == kindGroups || key[0] == kindJoint {
		return m.groups.Probe(key)
	}
	return m.grants.Probe(key)
}

// DirectGroups returns the roles that have been granted to a role, in ascending order.
func DirectGroups(r Reader, role string) ([]string, error) {
	e, _, err := load(r, grantedKey(role))
	return e.names, err
}

// CheckSetRole returns a 42501 rejection unless a session of one role may act as another.
func CheckSetRole(r Reader, session, role string) error {
	groups, err := Groups(r, session)
	if err != nil || role == session || slices.Contains(groups, role) {
		return err
	}
	rej := tx.RejectSQL("42501", txt.Sprintf("permission denied to set role %q", role))
	rej.Hint = txt.Sprintf("Role %q is not a member of it. RESET ROLE returns to that role.", session)
	return rej
}

// As returns the member that runs a statement after SET ROLE. It has no rights of a key. It can
// define objects only within its own organisation, whose shares they use up.
func (m Member) As(r Reader, role string) (Member, error) {
	if err := CheckSetRole(r, m.Role, role); err != nil || role == m.Role {
		return m, err
	}
	i, err := LoadInfo(r, role)
	if err == nil && i.Org == "" { // a member would hide among the others
		return m, tx.RejectSQL("42501", txt.Sprintf(
			"role %q stands for the members of a joint role, so nobody acts as it", role))
	}
	if i.Absent {
		return m, tx.RejectSQL("42501", txt.Sprintf(
			"organisation %q was left out of a recovery, so nobody acts as role %q", i.Org, role))
	}
	return Member{
		Role: role, Org: i.Org, Rights: i.Rights & (Create | Modules), Gateway: m.Gateway,
		Stamp: m.Stamp, Session: m.Role, Guest: i.Org != m.Org || m.Stamp > 0,
	}, err
}

// Memberships is the graph of all memberships, loaded in order to change it.
type Memberships struct {
	direct map[string][]string // by member, ascending
	edited map[string]bool     // the members whose lists may have changed
}

// LoadMemberships reads the graph.
func LoadMemberships(r Scanner) (g *Memberships, err error) {
	g = &Memberships{direct: map[string][]string{}, edited: map[string]bool{}}
	r.Scan([]byte{kindGranted}, []byte{kindGranted + 1}, func(key, value []byte) bool {
		var e entry
		e, err = decodeEntry(value)
		g.direct[string(key[1:])] = e.names
		return err == nil
	})
	return g, err
}

// Set adds or removes a direct membership, and reports whether that changes the graph.
func (g *Memberships) Set(group, member string, on bool) bool {
	at, found := slices.BinarySearch(g.direct[member], group)
	switch {
	case found == on:
		return false
	case on:
		g.direct[member] = slices.Insert(g.direct[member], at, group)
	default:
		g.direct[member] = slices.Delete(g.direct[member], at, at+1)
	}
	g.edited[member] = true
	return true
}

// Remove ends all memberships in and of some roles.
func (g *Memberships) Remove(roles []string) {
	roles = sorted(roles)
	gone := func(role string) bool {
		_, found := slices.BinarySearch(roles, role)
		return found
	}
	//weir:unordered each member has its own list
	for member, groups := range g.direct {
		left := slices.DeleteFunc(groups, func(group string) bool { return gone(member) || gone(group) })
		if len(left) < len(groups) {
			g.direct[member], g.edited[member] = left, true
		}
	}
}

// Save stores the graph, or rejects it if it has a cycle or exceeds MaxGroups. It returns the
// groups that some role has gained or lost, in ascending order, and calls pay with the number of
// edges that it follows.
func (g *Memberships) Save(st State, pay func(edges int)) (changed []string, err error) {
	if len(g.edited) == 0 {
		return nil, nil
	}
	for _, member := range slices.Sorted(maps.Keys(g.direct)) {
		before, err := Groups(st, member)
		if err != nil {
			return nil, err
		}
		if g.edited[member] {
			saveNames(st, grantedKey(member), g.direct[member])
		} else if !slices.ContainsFunc(before, func(group string) bool { return g.edited[group] }) {
			continue
		}
		now, err := g.closure(member, pay)
		if err != nil {
			return nil, err
		}
		saveNames(st, groupsKey(member), now)
		for _, group := range slices.Concat(before, now) {
			if slices.Contains(before, group) != slices.Contains(now, group) {
				changed = append(changed, group)
			}
		}
	}
	return sorted(changed), nil
}

// closure returns all groups of a member.
func (g *Memberships) closure(member string, pay func(edges int)) ([]string, error) {
	reached := []string{member}
	for i := 0; i < len(reached); i++ {
		pay(len(g.direct[reached[i]]))
		for _, group := range g.direct[reached[i]] {
			switch {
			case group == member:
				return nil, tx.RejectSQL("0LP01",
					txt.Sprintf("role %q is a member of role %q", member, reached[i]))
			case slices.Contains(reached, group):
			case len(reached) > MaxGroups:
				return nil, tx.RejectSQL("54000", txt.Sprintf(
					"role %q would exceed the fixed limit of %d memberships of a role", member, MaxGroups))
			default:
				reached = append(reached, group)
			}
		}
	}
	return sorted(reached[1:]), nil
}

func saveNames(st State, key []byte, names []string) {
	if len(names) == 0 {
		st.Delete(key)
	} else {
		st.Set(key, entry{names: names}.encode())
	}
}
