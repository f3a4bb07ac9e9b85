package sysunits

import (
	"slices"

	"weir/app/auth"
	"weir/stream/catalog"
)

// forMember returns def with the policies for a role's groups addressed to the role itself. Code
// that applies policies thus needs no memberships. And since a plan records the policies that it
// applies, the privilege check refuses one that was bound under other memberships.
func (r *Readers) forMember(def *catalog.Relation, role string) *catalog.Relation {
	groups, err := auth.Groups(r.Grants, role)
	if len(groups) == 0 && err == nil {
		return def
	}
	security := def.RowSecurity()
	if err != nil {
		security.Policies = nil // which denies all rows
	}
	for i, p := range security.Policies {
		if slices.ContainsFunc(p.Roles, func(to string) bool { return slices.Contains(groups, to) }) {
			security.Policies[i].Roles = []string{role}
		}
	}
	out := *def
	out.Options = def.Options.With(catalog.OptionRowSecurity, security.Encode())
	r.Visited += int64(len(def.ActivePolicies()) / policyBytesPerLookup)
	return &out
}

// policyBytesPerLookup is the size of the policies that can be rewritten in the time of a lookup.
const policyBytesPerLookup = 64
