package entries

import (
	"maps"
	"slices"
	"strconv"

	"weir/app/auth"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// Role describes a role to readers.
type Role struct {
	Name     string
	Org      string // its organisation: its own name if it is one, "" if it has none
	Creates  bool
	Settings []string // set by ALTER ROLE, as name=value
}

// Roles returns the roles in the auth unit, sorted by name.
func Roles(r auth.Lister) (out []Role) {
	all, err := auth.List(r)
	if err != nil {
		return nil
	}
	for _, i := range all {
		r := Role{Name: i.Name, Org: i.Org, Creates: i.Rights.Has(auth.Create)}
		for _, set := range []struct {
			name string
			n    uint64
		}{
			{"rows_per_minute", i.RowsPerMinute},
			{"stamp_bits", uint64(i.StampBits)},
			{"shares", uint64(i.Shares)},
		} {
			if set.n > 0 {
				r.Settings = append(r.Settings, set.name+"="+strconv.FormatUint(set.n, 10))
			}
		}
		out = append(out, r)
	}
	return out
}

// Grant lists a role's privileges on a relation, by their SQL names.
type Grant struct {
	Relation uint32
	Role     string // "" means PUBLIC
	Rights   []string
}

// AuthUnit reads the unit that stores roles and grants.
type AuthUnit interface {
	auth.Reader
	auth.Scanner
}

// Grants returns all privileges, sorted by relation and role. It includes implicit SELECT
// privileges, such as those of PUBLIC or the owner. reading specifies whether the protocol version
// has SELECT privileges.
func Grants(r AuthUnit, cat *catalog.Catalog, reading bool) (out []Grant) {
	given, named := map[uint32]map[string]auth.Rights{}, map[string]bool{}
	auth.EachGrant(r, func(relation uint32, role string, g auth.Grant) {
		named[role] = true
		if given[relation] == nil {
			given[relation] = map[string]auth.Rights{}
		}
		given[relation][role] = g.Rights
	})
	readers, roles := &Readers{Catalog: cat, Grants: r}, slices.Sorted(maps.Keys(named))
	for _, def := range cat.All() {
		all := maps.Clone(given[def.ID])
		if all == nil {
			all = map[string]auth.Rights{}
		}
		main := def
		if of := cat.ByID(def.Of); of != nil { // a derived relation has its parent's readers
			main = of
			//weir:unordered each role gets its own rights
			for role, has := range given[of.ID] {
				all[role] |= has & auth.Select
			}
		}
		if main != def && def.Kind == catalog.Errors { // also needs SELECT on the view's inputs
			clear(all)
		}
		for _, role := range implicitReaders(readers, def, main, roles, reading) {
			all[role] |= auth.Select
		}
		for _, role := range slices.Sorted(maps.Keys(all)) {
			out = append(out, grantOf(def, role, all[role]))
		}
	}
	return out
}

// implicitReaders returns the roles that can read def without a grant on it. main is the relation
// that def derives from, or def itself. roles lists every role that has any grant.
func implicitReaders(
	r *Readers, def, main *catalog.Relation, roles []string, reading bool,
) []string {
	reads := func(role string) bool {
		return r.Check(role, []plan.Reading{r.UnderPolicies(def.ID, role)}) == nil
	}
	if !reading || reads("") {
		return []string{auth.Everybody}
	}
	inherits, _ := auth.InheritsReaders(r.Grants, main.ID)
	if !inherits && def.Kind != catalog.Errors {
		return []string{main.Owner}
	}
	return slices.DeleteFunc(slices.Clone(roles), func(role string) bool { return !reads(role) })
}

// right is a privilege with its SQL name.
type right struct {
	right auth.Rights
	name  string
}

// The privileges on relations and on sequences.
var (
	rights = []right{
		{auth.Insert, "INSERT"},
		{auth.Select, "SELECT"},
		{auth.Update, "UPDATE"},
		{auth.Delete, "DELETE"},
		{auth.References, "REFERENCES"},
	}
	sequenceRights = []right{
		{auth.Select, "SELECT"},
		{auth.Update, "UPDATE"},
		{auth.Insert, "USAGE"},
	}
)

func grantOf(def *catalog.Relation, role string, has auth.Rights) Grant {
	one := Grant{Relation: def.ID, Role: role}
	if role == auth.Everybody {
		one.Role = ""
	}
	list := rights
	if def.Kind == catalog.Numbers {
		list = sequenceRights
	}
	for _, r := range list {
		if has.Has(r.right) {
			one.Rights = append(one.Rights, r.name)
		}
	}
	return one
}

// Path returns the search path of a statement: named if that is not empty, and otherwise the role's
// default, which starts with its organisation's schema. A nil path means only the schema public.
func Path(cat *catalog.Catalog, roles auth.Reader, role string, named []string) ([]string, error) {
	if len(named) > 0 {
		return named, nil
	}
	if !cat.HasSchemas() {
		return nil, nil
	}
	m, err := auth.LoadMembership(roles, role)
	if err != nil {
		return nil, err
	}
	if _, ok := cat.SchemaNamed(m.Org); !ok || m.Org == "" {
		return nil, nil
	}
	return []string{m.Org, catalog.PublicName}, nil
}
