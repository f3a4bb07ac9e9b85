package app

import (
	"weir/app/entries"
	"weir/app/replicated"
	"weir/app/units"
)

type (
	// Role is a role as readers see it.
	Role = entries.Role
	// Grant is what a role may change in a relation, as SQL names it.
	Grant = entries.Grant
)

// Roles lists the roles of a state, by name.
func Roles(s *replicated.Snapshot) []Role { return entries.Roles(s.Reader(units.KindAuth)) }

// Grants lists the grants of a state, by relation and role.
func Grants(s *replicated.Snapshot) []Grant {
	return entries.Grants(s.Reader(units.KindAuth), s.Catalog, s.Rules().ReadRights)
}
