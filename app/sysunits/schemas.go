package sysunits

import (
	"maps"
	"slices"

	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/catalog"
)

// MayUseSchema reports whether a role has USAGE on a schema.
func MayUseSchema(r auth.Reader, cat *catalog.Catalog, schema uint32, role string) (bool, error) {
	return auth.MayUseSchema(r, schema, schemaOwner(cat, schema), role)
}

func schemaOwner(cat *catalog.Catalog, id uint32) string {
	if s := cat.SchemaByID(id); s != nil {
		return s.Owner
	}
	return ""
}

// CheckUsage returns a 42501 rejection unless role has USAGE on the schema of an object.
func (r *Readers) CheckUsage(id uint32, role string) error {
	o := r.Catalog.Object(id)
	if r.dropped(id) {
		o = r.Past.Catalog.Object(id)
	}
	if !o.Exists() || o.Relation != nil && o.Relation.System() {
		return nil
	}
	schema := o.Named().Schema
	if may, err := MayUseSchema(r.Grants, r.Catalog, schema, role); err != nil || may {
		return err
	}
	// What a joint role has taken over can stay in the schema of a member, which must have no veto.
	m, err := auth.LoadMembership(r.Grants, o.Owner())
	if err != nil || m.Joint() && schema != catalog.Public &&
		o.Owner() != schemaOwner(r.Catalog, schema) {
		return err
	}
	rej := tx.RejectSQL("42501", "permission denied for schema "+r.Catalog.SchemaName(schema))
	rej.Hint = "Its owner can GRANT USAGE on it to " + txt.Quote(role) + "."
	if role == "" {
		rej.Hint = "Log in as a role that has USAGE on it."
	}
	return rej
}

// schemaGrants returns the privileges on a schema: the given ones, and the revocations of USAGE.
func schemaGrants(r auth.Reader, id uint32, given map[string]auth.Grant) (out []Grant) {
	if public, _ := auth.MayUseSchema(r, id, "", ""); !public {
		out = append(out, Grant{Relation: id, Revoked: true})
	}
	for _, role := range slices.Sorted(maps.Keys(given)) {
		g := grantOf(id, role, given[role], schemaRights)
		g.Revoked = given[role].Rights.Has(auth.UsageRevoked)
		out = append(out, g)
	}
	return out
}
