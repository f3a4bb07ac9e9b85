package auth

import (
	"slices"

	"weir/app/tx"
)

// The privileges on a schema.
const (
	SchemaCreate Rights = 1 << iota
	SchemaUsage
	// UsageRevoked is not a privilege: it excepts a role from the USAGE that PUBLIC has.
	UsageRevoked
)

// PUBLIC has USAGE on a schema until it is revoked. The first revocation gives the schema a marker,
// which has SchemaUsage for as long as PUBLIC does, and otherwise names the owner at that time.

// SchemaRestricted reports whether some role may lack USAGE on a schema. It is free of charge, so
// that the work of earlier protocol versions is unchanged.
func SchemaRestricted(r Reader, schema uint32) (bool, error) {
	return exists(r, grantKey(schema, restrictedMarker))
}

// exists reports whether a key exists, free of charge if r is metered.
func exists(r Reader, key []byte) (bool, error) {
	if p, ok := r.(Peeker); ok {
		return p.Peek(key), nil
	}
	_, found, err := r.Probe(key)
	return found, err
}

// SetPublicUsage grants or revokes USAGE for PUBLIC. Either ends all exceptions.
func SetPublicUsage(st Directory, schema uint32, owner string, on bool) error {
	prefix := GrantPrefix(schema)
	st.Delete(grantKey(schema, restrictedMarker))
	for _, key := range st.Keys(prefix) {
		if err := RevokeGrant(st, schema, string(key[len(prefix):]), UsageRevoked); err != nil {
			return err
		}
	}
	if !on {
		st.Set(grantKey(schema, restrictedMarker), entry{names: []string{owner}}.encode())
	}
	return nil
}

// ExceptFromUsage takes from a role the USAGE that it has as part of PUBLIC.
func ExceptFromUsage(st State, schema uint32, role string, lim tx.Limits) error {
	if public, err := MayUseSchema(st, schema, "", ""); err != nil || !public {
		return err
	}
	st.Set(grantKey(schema, restrictedMarker), entry{rights: SchemaUsage}.encode())
	_, err := AddGrant(st, schema, role, UsageRevoked, nil, lim)
	return err
}

// MayUseSchema reports whether a role has USAGE on a schema. The empty role stands for PUBLIC.
// owner is "" for the schema public, whose owner the catalog does not record.
func MayUseSchema(r Reader, schema uint32, owner, role string) (bool, error) {
	if restricted, err := SchemaRestricted(r, schema); err != nil || !restricted {
		return err == nil, err
	}
	marker, _, err := load(r, grantKey(schema, restrictedMarker))
	public := marker.rights.Has(SchemaUsage)
	if err != nil || role == "" {
		return public, err
	}
	m, err := LoadMembership(r, role)
	if err != nil {
		return false, err
	}
	groups, err := Groups(r, role)
	if err != nil {
		return false, err
	}
	var rights Rights
	for _, grantee := range append([]string{role, m.Org}, groups...) {
		g, err := LoadGrant(r, schema, grantee)
		if err != nil {
			return false, err
		}
		// A sub-role inherits nothing from its organisation, but is excepted along with it.
		if grantee == m.Org && grantee != role {
			g.Rights &= UsageRevoked
		}
		rights |= g.Rights
	}
	switch {
	case rights.Has(SchemaUsage), public && !rights.Has(UsageRevoked):
		return true, nil
	case owner == "":
		return slices.Contains(marker.names, role), nil
	}
	return ReadsAsOwner(r, owner, role)
}
