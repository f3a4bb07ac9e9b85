package auth

import "slices"

// Scanner is replicated state that can be scanned in key order.
type Scanner interface {
	Scan(lo, hi []byte, visit func(key, value []byte) bool)
}

// Shares divides network-wide resources among organisations: the number of views, view work, the
// mempool and turns in a block. Each organisation has one share unless a vote gives it more.
type Shares struct {
	parts map[string]int    // by organisation
	org   map[string]string // by role
	total int

	joint    map[string]Joint
	portions map[string]int // in hundredths of a share; nil unless WithJointRoles has set them
}

// LoadShares reads the organisations and their shares. Protocol version 1 has none.
func LoadShares(r Scanner) Shares {
	s := Shares{parts: map[string]int{}, org: map[string]string{}}
	anyJoint := false
	eachMember(r, func(role string, m Membership) {
		if s.org[role] = m.Org; m.IsOrganisation(role) {
			s.parts[role] = m.parts()
			s.total += m.parts()
		}
		anyJoint = anyJoint || m.Joint()
	})
	if anyJoint { // a scan is metered, so frozen versions must not make this one
		s.joint = JointRoles(r)
	}
	return s
}

// WithJointRoles returns the shares of what objects use, such as view work and the limits of the
// catalog. The members of a joint role each give it a part of theirs, so others lose nothing.
func (s Shares) WithJointRoles() Shares {
	if len(s.joint) == 0 {
		return s
	}
	s.portions = map[string]int{}
	//weir:unordered sums do not depend on order
	for org, n := range s.parts {
		s.portions[org] = 100 * n
	}
	//weir:unordered sums do not depend on order
	for role, j := range s.joint {
		for _, org := range j.Members {
			s.portions[org] -= j.Share * s.parts[org]
			s.portions[role] += j.Share * s.parts[org]
		}
	}
	return s
}

// Pledged returns the percentage of an organisation's resources that it gives to joint roles, and
// the number of those.
func (s Shares) Pledged(org string) (percent, roles int) {
	//weir:unordered sums do not depend on order
	for _, j := range s.joint {
		if slices.Contains(j.Members, org) {
			percent, roles = percent+j.Share, roles+1
		}
	}
	return percent, roles
}

// eachMember visits the roles that belong to an organisation. Every dropped role leaves an empty
// membership, and their number has no limit, so it skips from one to the next role that exists.
func eachMember(r Scanner, visit func(role string, m Membership)) {
	for from := []byte{kindMembership}; from != nil; {
		var after []byte
		r.Scan(from, []byte{kindMembership + 1}, func(key, value []byte) bool {
			if m, err := decodeMembership(value); err == nil && m.Org != "" {
				visit(string(key[1:]), m)
			} else {
				after = append(roleKey(string(key[1:])), 0)
			}
			return after == nil
		})
		if from = nil; after != nil {
			r.Scan(after, []byte{kindRole + 1}, func(key, _ []byte) bool {
				from = membershipKey(string(key[1:]))
				return false
			})
		}
	}
}

// parts returns the organisation's number of shares.
func (m Membership) parts() int { return max(1, int(m.Shares)) }

// Org returns the organisation of a role, or "" if it has none.
func (s Shares) Org(role string) string { return s.org[role] }

// Roles returns the number of roles in an organisation, including its own and its joint roles.
func (s Shares) Roles(org string) int {
	_, n := s.Pledged(org)
	//weir:unordered a count does not depend on order
	for _, of := range s.org {
		if of == org {
			n++
		}
	}
	return n
}

// Several reports whether there is more than one organisation. If not, nothing is divided.
func (s Shares) Several() bool { return len(s.parts) > 1 }

// Parts returns an organisation's number of shares. The network itself has one.
func (s Shares) Parts(org string) int { return max(1, s.parts[org]) }

// Of returns an organisation's portion of limit, which is at least 1.
func (s Shares) Of(org string, limit uint64) uint64 {
	if !s.Several() {
		return limit
	}
	all, n := uint64(s.total), uint64(s.Parts(org))
	if portion, ok := s.portions[org]; ok {
		all, n = 100*all, uint64(portion)
	}
	return max(1, limit/all*n+limit%all*n/all)
}
