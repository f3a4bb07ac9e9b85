package schema

import (
	"cmp"
	"slices"

	"weir/app/auth"
	"weir/app/statement"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// Path returns the search path of a statement: named if that is not empty, and otherwise the role's
// default, which starts with its organisation's schema. A nil path means only the schema public.
func Path(cat *catalog.Catalog, roles auth.Reader, role string, named []string) ([]string, error) {
	return sysunits.Path(cat, roles, role, named)
}

// PathOfGateway returns the search path of the organisation for which a gateway key acts.
func PathOfGateway(cat *catalog.Catalog, roles auth.Reader, key auth.Key) ([]string, error) {
	for _, s := range cat.Schemas() {
		if s.Name != s.Owner {
			continue
		}
		m, err := auth.CheckMember(roles, key, s.Owner)
		if tx.AsReject(err) == nil && err != nil {
			return nil, err
		}
		if err == nil && m.Org == s.Name {
			return []string{m.Org, catalog.PublicName}, nil
		}
	}
	return nil, nil
}

// SyncOrgSchemas creates the missing schemas of organisations, if there are several, and transfers
// the schemas of former organisations to the network. It runs at the end of a block, and modifies
// cat.
func (n *Network) SyncOrgSchemas(cat *catalog.Catalog, names Names, rules protocol.Rules) {
	for _, org := range n.Left {
		id, _ := cat.SchemaNamed(org)
		if s := cat.SchemaByID(id); s != nil && s.Owner == org {
			s = &catalog.Schema{ID: id, Name: org, Owner: n.System}
			cat.ReplaceSchema(s)
			names.put(s)
		}
	}
	if !n.several() {
		return
	}
	for _, org := range n.Orgs {
		if _, taken := cat.SchemaNamed(org); !taken && CheckOrganisation(cat, org, rules) == nil {
			s := &catalog.Schema{Name: org, Owner: org}
			cat.AddSchema(s)
			names.put(s)
		}
	}
}

// Change validates CREATE SCHEMA, DROP SCHEMA, GRANT or REVOKE, and applies it to cat and the
// grants. The caller must call write, which updates the catalog unit, once the transaction is
// accepted. Dropped schemas must already be empty, and OWNER TO must already be validated.
func (n *Network) Change(cat *catalog.Catalog, stmt sql.Statement, lim tx.Limits) (
	write func(Names), rej *tx.Reject,
) {
	write = func(Names) {}
	switch s := stmt.(type) {
	case *sql.CreateSchema:
		if !s.Exists {
			return n.create(cat, s)
		}
	case *sql.DropSchema:
		var gone []*catalog.Schema
		for _, id := range s.Schemas {
			gone = append(gone, cat.SchemaByID(id))
			cat.DropSchema(id)
		}
		return func(names Names) {
			for _, s := range gone {
				names.forget(s)
			}
		}, nil
	case *sql.AlterOwner:
		def := &catalog.Schema{ID: s.Schema, Name: cat.SchemaName(s.Schema), Owner: s.Owner}
		cat.ReplaceSchema(def)
		return func(names Names) { names.put(def) }, nil
	case *sql.GrantSchema:
		for _, id := range s.Schemas {
			if rej := n.grant(cat, id, s, lim); rej != nil {
				return nil, rej
			}
		}
	}
	return write, nil
}

// create creates a schema owned by the signer or by another role of its organisation.
func (n *Network) create(cat *catalog.Catalog, s *sql.CreateSchema) (func(Names), *tx.Reject) {
	def := &catalog.Schema{Name: s.Name, Owner: n.Member.Role}
	if s.Owner != "" && s.Owner != n.Member.Role {
		exists, err := auth.RoleExists(n.Roles, s.Owner)
		of, err2 := auth.LoadMembership(n.Roles, s.Owner)
		invariant.Check(err == nil && err2 == nil, "a role cannot be read: %v %v", err, err2)
		if !exists {
			return nil, tx.RejectSQL("42704", "role \""+s.Owner+"\" does not exist")
		}
		may := of.Org == n.Member.Org
		if n.Member.Parties != nil {
			may = n.actsFor(s.Owner)
		}
		if !may {
			rej := tx.RejectSQL("42501", "must be member of role \""+s.Owner+"\"")
			rej.Needs = s.Owner
			return nil, rej
		}
		def.Owner = s.Owner
	}
	if err := n.Member.CheckCreate(); err != nil {
		return nil, tx.AsReject(err)
	}
	if err := cat.CreateSchema(def); err != nil {
		return nil, statement.Refused(err)
	}
	return func(names Names) { names.put(def) }, nil
}

// MayDrop refuses to drop a schema that the signer does not own, or that belongs to a current
// organisation.
func (n *Network) MayDrop(cat *catalog.Catalog, schemas []uint32) *tx.Reject {
	for _, id := range schemas {
		if rej := n.mayOwn(cat, id); rej != nil {
			return rej
		}
		if name := cat.SchemaName(id); n.several() && slices.Contains(n.Orgs, name) {
			rej := tx.RejectSQL("2BP01", "cannot drop schema "+name+
				" because the organisation of its name requires it")
			rej.Hint = "Drop the objects in it instead."
			return rej
		}
	}
	return nil
}

// MayTransfer is like MayDrop for a change of the owner.
func (n *Network) MayTransfer(cat *catalog.Catalog, id uint32) *tx.Reject {
	rej := n.mayOwn(cat, id)
	if name := cat.SchemaName(id); rej == nil && n.several() && slices.Contains(n.Orgs, name) {
		return tx.RejectSQL("2BP01", "cannot change the owner of schema "+name+
			" because the organisation of its name requires it")
	}
	return rej
}

func (n *Network) grant(
	cat *catalog.Catalog, id uint32, s *sql.GrantSchema, lim tx.Limits,
) *tx.Reject {
	if rej := n.mayOwn(cat, id); rej != nil {
		return rej
	}
	var rights auth.Rights
	for _, p := range s.Privileges {
		rights |= map[sql.Privilege]auth.Rights{sql.PrivCreate: Create, sql.PrivUsage: Usage}[p]
	}
	for _, role := range s.Roles {
		var err error
		if s.Revoke {
			err = auth.RevokeGrant(n.Roles, id, cmp.Or(role, auth.Everybody), rights)
		} else if role != "" {
			_, err = auth.AddGrant(n.Roles, id, role, rights, nil, lim)
		}
		if err == nil && rights.Has(Usage) && lim.Rules.Supports(feature.SchemaUsage) {
			err = n.changePublicUsage(cat, id, role, s.Revoke, lim)
		}
		if err != nil {
			rej := tx.AsReject(err)
			invariant.Check(rej != nil, "a grant cannot be written: %v", err)
			return rej
		}
	}
	return nil
}

// changePublicUsage applies a GRANT or REVOKE of USAGE to what a role has as part of PUBLIC, or to
// PUBLIC itself if role is "".
func (n *Network) changePublicUsage(
	cat *catalog.Catalog, id uint32, role string, revoke bool, lim tx.Limits,
) error {
	owner := n.owner(cat.SchemaByID(id))
	if id == catalog.Public && n.Member.Parties == nil {
		owner = n.Member.Role
	}
	switch {
	case role == "":
		return auth.SetPublicUsage(n.Roles, id, owner, !revoke)
	case !revoke:
		return auth.RevokeGrant(n.Roles, id, role, auth.UsageRevoked)
	case role == owner && id != catalog.Public:
		return nil
	}
	return auth.ExceptFromUsage(n.Roles, id, role, lim)
}
