package sysunits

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
	Joint    []string // the members of a joint role
	NoLogin  bool
	// Granted lists the roles that have been granted to it, and Groups adds those that it has through
	// them.
	Granted, Groups []string
}

// Roles returns the roles in the auth unit, sorted by name.
func Roles(unit auth.Lister) (out []Role) {
	all, err := auth.List(unit)
	if err != nil {
		return nil
	}
	for _, i := range all {
		granted, _ := auth.DirectGroups(unit, i.Name)
		groups, _ := auth.Groups(unit, i.Name)
		r := Role{
			Name: i.Name, Org: i.Org, Creates: i.Rights.Has(auth.Create),
			NoLogin: i.Rights.Has(auth.NoLogin), Granted: granted, Groups: groups,
		}
		if i.Joint() {
			j, _ := auth.LoadJoint(unit, i.Name)
			r.Joint, i.Shares = j.Members, 0
		}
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

// Grant lists a role's privileges on an object, by their SQL names.
type Grant struct {
	Relation uint32 // or the id of a schema or a function
	Role     string // "" means PUBLIC
	Rights   []string
	Granted  []string // Rights without the implicit SELECT
	Writers  []string // the producers that GRANT ... WRITERS has named
	// Restricted is set if GRANT or REVOKE has ended public read access to the relation.
	Restricted bool
	Columns    map[int][]string // the privileges on single columns, by position
	Revoked    bool             // USAGE on the schema has been revoked from the role
}

// AuthUnit reads the unit that stores roles and grants.
type AuthUnit interface {
	auth.Reader
	auth.Scanner
}

// Grants returns all privileges on relations, schemas and functions, sorted by object and role. It
// includes implicit SELECT privileges, such as those of PUBLIC or the owner. reading specifies
// whether the protocol version has SELECT privileges.
func Grants(r AuthUnit, cat *catalog.Catalog, reading bool) (out []Grant) {
	given, named := map[uint32]map[string]auth.Grant{}, map[string]bool{}
	auth.EachGrant(r, func(relation uint32, role string, g auth.Grant) {
		if !named[role] && role != auth.Everybody {
			if exists, err := auth.RoleExists(r, role); err == nil && !exists {
				return // the grant awaits cleanup, and a dump could not restore it
			}
		}
		named[role] = true
		if given[relation] == nil {
			given[relation] = map[string]auth.Grant{}
		}
		given[relation][role] = g
	})
	readers, roles := &Readers{Catalog: cat, Grants: r}, slices.Sorted(maps.Keys(named))
	for _, def := range cat.All() {
		all := map[string]auth.Rights{}
		//weir:unordered each role gets its own rights
		for role, g := range given[def.ID] {
			all[role] = g.Rights
		}
		main := def
		if of := cat.ByID(def.Of); of != nil { // a derived relation has its parent's readers
			main = of
			//weir:unordered each role gets its own rights
			for role, g := range given[of.ID] {
				all[role] |= g.Rights & auth.Select
			}
		}
		if main != def && def.Kind == catalog.Errors { // also needs SELECT on the view's inputs
			clear(all)
		}
		for _, role := range implicitReaders(readers, def, main, roles, reading) {
			all[role] |= auth.Select
		}
		list := rights
		if def.Kind == catalog.Numbers {
			list = sequenceRights
		}
		open, _ := auth.MayRead(r, def.ID, "", "")
		for _, role := range slices.Sorted(maps.Keys(all)) {
			g := grantOf(def.ID, role, given[def.ID][role], list)
			g.Rights, g.Restricted = rightNames(all[role], list), !open
			g.Columns = columnRights(def, given[def.ID][role].Columns)
			out = append(out, g)
		}
	}
	for _, s := range append([]*catalog.Schema{{ID: catalog.Public}}, cat.Schemas()...) {
		out = append(out, schemaGrants(r, s.ID, given[s.ID])...)
	}
	for _, f := range cat.Functions("") {
		out = append(out, executeGrants(r, f, given[f.ID])...)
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
		members, _ := auth.ReadingMembers(r.Grants, main.ID, main.Owner)
		return append(slices.DeleteFunc(members, func(m string) bool { return !reads(m) }), main.Owner)
	}
	return slices.DeleteFunc(slices.Clone(roles), func(role string) bool { return !reads(role) })
}

// right is a privilege with its SQL name.
type right struct {
	right auth.Rights
	name  string
}

// The privileges on relations, sequences and schemas.
var (
	rights = []right{
		{auth.Insert, "INSERT"},
		{auth.Select, "SELECT"},
		{auth.Update, "UPDATE"},
		{auth.Delete, "DELETE"},
		{auth.References, "REFERENCES"},
		{auth.Retract, "RETRACT"},
	}
	sequenceRights = []right{
		{auth.Select, "SELECT"},
		{auth.Update, "UPDATE"},
		{auth.Insert, "USAGE"},
	}
	schemaRights = []right{{auth.SchemaUsage, "USAGE"}, {auth.SchemaCreate, "CREATE"}}
)

func grantOf(id uint32, role string, g auth.Grant, list []right) Grant {
	if role == auth.Everybody {
		role = ""
	}
	names := rightNames(g.Rights, list)
	return Grant{Relation: id, Role: role, Rights: names, Granted: names, Writers: g.Writers}
}

func rightNames(has auth.Rights, list []right) (out []string) {
	for _, r := range list {
		if has.Has(r.right) {
			out = append(out, r.name)
		}
	}
	return out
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
