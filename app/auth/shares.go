package auth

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
}

// LoadShares reads the organisations and their shares. Protocol version 1 has none.
func LoadShares(r Scanner) Shares {
	s := Shares{parts: map[string]int{}, org: map[string]string{}}
	r.Scan([]byte{kindMembership}, []byte{kindMembership + 1}, func(key, value []byte) bool {
		role := string(key[1:])
		m, err := decodeMembership(value)
		if err != nil || m.Org == "" {
			return true
		}
		if s.org[role] = m.Org; m.IsOrganisation(role) {
			s.parts[role] = m.parts()
			s.total += m.parts()
		}
		return true
	})
	return s
}

// parts returns the organisation's number of shares.
func (m Membership) parts() int { return max(1, int(m.Shares)) }

// Org returns the organisation of a role, or "" if it has none.
func (s Shares) Org(role string) string { return s.org[role] }

// Roles returns the number of roles in an organisation, including its own.
func (s Shares) Roles(org string) (n int) {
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
	return max(1, limit/all*n+limit%all*n/all)
}
