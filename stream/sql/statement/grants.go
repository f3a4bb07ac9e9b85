package statement

import "weir/internal/bitset"

// ColumnPrivileges has the positions of the columns that a GRANT or REVOKE lists.
type ColumnPrivileges struct{ Select, Insert, Update bitset.Set }

// GrantRole makes each of Members a member of each of Groups, or ends these memberships.
type GrantRole struct {
	Info
	Groups, Members []string
	Revoke          bool
}

// Tag implements Statement.
func (s *GrantRole) Tag() string {
	if s.Revoke {
		return "REVOKE ROLE"
	}
	return "GRANT ROLE"
}

func (*GrantRole) isStatement() {}
