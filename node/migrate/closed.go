package migrate

import (
	"slices"
	"strings"

	"weir/app/auth"
	"weir/app/joint"
	"weir/app/members"
	"weir/app/sysunits"
	"weir/app/units"
	"weir/client/api"
	"weir/node/pgcatalog/deparse"
	"weir/stream/catalog"
)

// closedObjects lists the objects that some role can no longer read once new objects are private.
func (m *Migrator) closedObjects() (out []api.ClosedObject, _ error) {
	cat, grants := m.today.Catalog, m.today.Reader(units.KindAuth)
	roles, err := auth.List(grants)
	if err != nil {
		return nil, err
	}
	closer := sysunits.NewCloser(cat, grants)
	for _, c := range closer.Plan() {
		o := cat.Object(c.ID)
		keep, readers, losers := c.Grantees, []string{}, []string{}
		if joint, _ := auth.LoadJoint(grants, o.Owner()); joint != nil && c.Members {
			keep = slices.Concat(keep, joint.Members)
		}
		for _, r := range roles {
			owns, _ := auth.ReadsAsOwner(grants, o.Owner(), r.Name)
			if owns || r.Name == systemOwner(cat) || !closer.Reads(r.Name, c.ID) {
				continue
			}
			readers = append(readers, quote(r.Name))
			granted, _ := auth.May(grants, c.ID, r.Name, auth.Select) // possible for a sequence
			if !granted && !slices.Contains(keep, r.Name) {
				losers = append(losers, r.Name)
			}
		}
		name := qualify(cat.SchemaName(o.Named().Schema), o.Named().Name)
		closed := api.ClosedObject{
			Name: name, Owner: o.Owner(), Roles: losers, Anonymous: closer.Reads("", c.ID),
		}
		if len(losers) > 0 {
			closed.SQL = "GRANT " + readPrivilege(o) + name + " TO " + strings.Join(readers, ", ")
		}
		if len(losers) > 0 || closed.Anonymous {
			out = append(out, closed)
		}
	}
	return append(out, closedDefiners(cat, grants, roles)...), nil
}

// closedDefiners lists the definers that the upgrade leaves to their organisations and grantees.
func closedDefiners(cat *catalog.Catalog, grants auth.Reader, roles []auth.Info) (
	out []api.ClosedObject,
) {
	for _, f := range sysunits.PublicDefiners(grants, cat) {
		of, _ := auth.LoadMembership(grants, f.Owner)
		closed := api.ClosedObject{
			Name:  nameOf(cat, cat.Object(f.ID)) + deparse.Signature(f, cat),
			Owner: f.Owner, Roles: []string{}, Anonymous: true,
		}
		for _, r := range roles {
			granted, _ := auth.May(grants, f.ID, r.Name, auth.Execute)
			owns, _ := auth.ReadsAsOwner(grants, f.Owner, r.Name)
			if !granted && !owns && r.Name != systemOwner(cat) && (r.Org != of.Org || r.StampBits > 0) {
				closed.Roles = append(closed.Roles, r.Name)
			}
		}
		if len(closed.Roles) > 0 {
			names := make([]string, len(closed.Roles))
			for i, role := range closed.Roles {
				names[i] = quote(role)
			}
			closed.SQL = "GRANT EXECUTE ON ROUTINE " + closed.Name + " TO " + strings.Join(names, ", ")
		}
		out = append(out, closed)
	}
	return out
}

// unlinkedTables lists the tables of organisations that have foreign keys to joint tables.
func (m *Migrator) unlinkedTables() (names []string) {
	cat := m.today.Catalog
	c := joint.Context{
		Auth: m.today.Reader(units.KindAuth), Network: systemOwner(cat), Rules: m.today.Rules(),
	}
	for _, t := range cat.All() {
		restrains := func(f catalog.Reference) bool { return c.Restrains(cat, t, f) }
		if slices.ContainsFunc(t.References, restrains) {
			names = append(names, qualify(cat.SchemaName(t.Schema), t.Name))
		}
	}
	return names
}

// systemOwner returns the role of the network itself, or "" if it has none yet.
func systemOwner(cat *catalog.Catalog) string {
	if def := cat.Lookup(members.Orgs.Name); def != nil {
		return def.Owner
	}
	return ""
}

// readPrivilege returns the words between GRANT and the name of an object that give access to it.
func readPrivilege(o catalog.Object) string {
	switch {
	case o.Function != nil:
		return "EXECUTE ON MODEL "
	case o.Relation.Sequence != nil:
		return "SELECT ON SEQUENCE "
	}
	return "SELECT ON "
}
