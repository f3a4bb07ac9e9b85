package schema

import (
	"slices"

	"weir/app/auth"
	"weir/app/statement"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/protocol"
	"weir/protocol/legacy"
	"weir/stream/catalog"
)

// Privileges on a schema.
const Create, Usage = auth.SchemaCreate, auth.SchemaUsage

// Network is the context for privilege checks on schemas: the organisations, and the signer of the
// statement.
type Network struct {
	Roles  auth.Directory
	Orgs   []string // current organisations
	Left   []string // former organisations
	System string   // the network's own role
	Member auth.Member
}

// several reports whether the network has several organisations, each with its own schema.
func (n *Network) several() bool { return len(n.Orgs) > 1 }

// granted reports whether the signer's role, its organisation or one of its groups has a
// privilege on a schema.
func (n *Network) granted(schema uint32, right auth.Rights) bool {
	groups, err := auth.Groups(n.Roles, n.Member.Role)
	invariant.Check(err == nil, "the groups of a role cannot be read: %v", err)
	for _, role := range append([]string{n.Member.Role, n.Member.Org}, groups...) {
		g, err := auth.LoadGrant(n.Roles, schema, role)
		invariant.Check(err == nil, "the grants of a schema cannot be read: %v", err)
		if g.Rights.Has(right) {
			return true
		}
	}
	return false
}

// owns reports whether the signer owns a schema, directly or as the organisation of the owning
// sub-role. The schema public belongs to the network, or to the roles with GOVERN if there is only
// one organisation.
func (n *Network) owns(cat *catalog.Catalog, schema uint32) bool {
	s := cat.SchemaByID(schema)
	switch {
	case n.Member.Parties != nil:
		return n.actsFor(n.owner(s))
	case n.Member.Role == n.System:
		return true
	case s == nil:
		return !n.several() && n.Member.Rights.Has(auth.Govern)
	}
	if s.Owner == n.Member.Role {
		return true
	}
	of, err := auth.LoadMembership(n.Roles, s.Owner)
	invariant.Check(err == nil, "the organisation of a role cannot be read: %v", err)
	return of.Org != "" && of.Org == n.Member.Role
}

// actsFor reports whether a script has the rights of an owner.
func (n *Network) actsFor(owner string) bool {
	owns, err := n.Member.Owns(n.Roles, owner)
	invariant.Check(err == nil, "the organisation of a role cannot be read: %v", err)
	return owns
}

// owner returns the role whose approval a script needs for a schema. That is the network for
// public, which has no definition, and for what a dropped role has left behind.
func (n *Network) owner(s *catalog.Schema) string {
	if s == nil {
		return n.System
	}
	exists, err := auth.RoleExists(n.Roles, s.Owner)
	invariant.Check(err == nil, "a role cannot be read: %v", err)
	if !exists {
		return n.System
	}
	return s.Owner
}

// denied returns the rejection of a signer that does not own a schema.
func (n *Network) denied(cat *catalog.Catalog, schema uint32, message string) *tx.Reject {
	rej := tx.RejectSQL("42501", message+cat.SchemaName(schema))
	if n.Member.Parties != nil {
		rej.Needs = n.owner(cat.SchemaByID(schema))
	}
	return rej
}

// inOwnOrg reports whether a schema belongs to the signer's organisation and the signer has CREATE.
func (n *Network) inOwnOrg(cat *catalog.Catalog, schema uint32) bool {
	s := cat.SchemaByID(schema)
	return s != nil && s.Owner == n.Member.Org && n.Member.Rights.Has(auth.Create)
}

// MayDefine rejects DDL from a role that has neither the CREATE privilege nor a CREATE grant on any
// schema.
func (n *Network) MayDefine(cat *catalog.Catalog) error {
	err := n.Member.CheckCreate()
	if err == nil || n.granted(catalog.Public, Create) ||
		slices.ContainsFunc(cat.Schemas(), func(s *catalog.Schema) bool {
			return n.granted(s.ID, Create)
		}) {
		return nil
	}
	return err
}

// MayCreate returns 42501 unless the signer may create objects in a schema.
func (n *Network) MayCreate(cat *catalog.Catalog, schema uint32) *tx.Reject {
	free := schema == catalog.Public && !n.several() && n.Member.Rights.Has(auth.Create)
	if free || n.owns(cat, schema) || n.inOwnOrg(cat, schema) || n.granted(schema, Create) {
		return nil
	}
	rej := n.denied(cat, schema, "permission denied for schema ")
	if schema == catalog.Public {
		rej.Hint = "Create it in the schema of your organisation: leave public out of the name."
	}
	return rej
}

// mayOwn returns 42501 unless the signer owns a schema.
func (n *Network) mayOwn(cat *catalog.Catalog, schema uint32) *tx.Reject {
	if n.owns(cat, schema) {
		return nil
	}
	return n.denied(cat, schema, "must be owner of schema ")
}

// CheckOrganisation rejects a name for a new organisation that is taken by a schema or is not a
// valid schema name, because the name heads the organisation's search path.
func CheckOrganisation(cat *catalog.Catalog, name string, rules protocol.Rules) *tx.Reject {
	if id, taken := cat.SchemaNamed(name); taken && id != catalog.Public {
		rej := tx.RejectSQL("42710", "organisation "+txt.Quote(name)+
			" cannot be created because a schema of role "+txt.Quote(cat.SchemaByID(id).Owner)+
			" has its name")
		rej.Hint = "Choose another name, or ask the owner to drop the schema."
		return rej
	}
	check := cat.CheckSchemaName // the limit on schemas does not apply
	if rules.Has(legacy.SchemasPreventAdmission) {
		check = cat.CheckNewSchema
	}
	if err := check(name); err != nil {
		return statement.Refused(err)
	}
	return nil
}
