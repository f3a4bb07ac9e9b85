package app

import (
	"weir/app/replicated"
	"weir/app/sysunits"
	"weir/app/units"
	"weir/protocol/feature"
)

type (
	// Role describes a role to readers.
	Role = sysunits.Role
	// Grant lists a role's privileges on a relation, by their SQL names.
	Grant = sysunits.Grant
)

// Roles returns the roles in s, sorted by name.
func Roles(s *replicated.Snapshot) []Role { return sysunits.Roles(s.Reader(units.KindAuth)) }

// Grants returns the grants in s, sorted by relation and role.
func Grants(s *replicated.Snapshot) []Grant {
	return sysunits.Grants(s.Reader(units.KindAuth), s.Catalog, s.Rules().Supports(feature.ReadRights))
}
