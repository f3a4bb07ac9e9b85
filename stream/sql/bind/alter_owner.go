package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql/statement"
)

// alterOwner binds OWNER TO for types, functions and schemas, which pg_dump emits after each of
// them.
func (b *binder) alterOwner(s *ast.AlterOwnerStmt) (statement.Statement, error) {
	at := b.raw.Offset
	owner, err := b.newOwner(at, s.Newowner)
	if err != nil {
		return nil, err
	}
	switch o := s.Object.(type) {
	case *ast.NodeList:
		if b.namesType(s.ObjectType) {
			return b.typeOwner(o, owner)
		}
	case *ast.ObjectWithArgs:
		if b.namesFunction(s.ObjectType) {
			f, err := b.functionOrModel(o, s.ObjectType)
			if err != nil {
				return nil, err
			}
			return b.transfer(&statement.AlterOwner{Function: f.ID, Owner: owner}, "function", f.Owner)
		}
	case *ast.String:
		if s.ObjectType == ast.OBJECT_SCHEMA {
			id, err := b.schema(o.SVal, at)
			if err != nil {
				return nil, err
			}
			if schema := b.catalog.SchemaByID(id); schema != nil {
				return b.transfer(&statement.AlterOwner{Schema: id, Owner: owner}, "schema", schema.Owner)
			}
		}
	}
	if b.rules.Has(legacy.UnsupportedOwnerPanics) {
		return nil, nil
	}
	return nil, b.unsupported(at, "changing the owner of this object is",
		"Relations, types, routines and schemas other than public can change their owners.")
}

// namesType reports whether a statement on the given kind of object looks up a type.
func (b *binder) namesType(kind ast.ObjectType) bool {
	return kind == ast.OBJECT_TYPE || kind == ast.OBJECT_DOMAIN && b.rules.Supports(feature.UserTypes)
}

// functionOrModel looks up the object of ALTER FUNCTION ... OWNER TO. There is no ALTER MODEL.
func (b *binder) functionOrModel(o *ast.ObjectWithArgs, t ast.ObjectType) (
	*catalog.Function, error,
) {
	f, err := b.functionNamed(o, false)
	if err == nil || t != ast.OBJECT_FUNCTION || b.asError(err).SQLState != stateWrongObject ||
		!b.rules.Supports(feature.OwnerChanges) {
		return f, err
	}
	parts, _ := NameParts(o.Objname)
	parts = append([]string{""}, parts...)
	if f, _ = b.findModel(parts[len(parts)-2], parts[len(parts)-1], b.raw.Offset); f == nil {
		return nil, err
	}
	return f, nil
}

// abandonHint continues the hint for an object that cannot be dropped, if its dependent has another
// owner. kind is the keyword of the object's ALTER statement.
func (b *binder) abandonHint(kind, owner, dependentOwner string) string {
	if owner == dependentOwner || b.rules.Has(legacy.NamingPreventsDrop) {
		return ""
	}
	return " If another organisation uses it, ALTER " + kind + " ... OWNER TO network frees its name."
}

// newOwner returns the role that OWNER TO names.
func (b *binder) newOwner(at int, n *ast.RoleSpec) (string, error) {
	switch n.Roletype {
	case ast.ROLESPEC_PUBLIC:
		return "", b.errorf(at, stateNoObject, "role \"public\" does not exist")
	case ast.ROLESPEC_CSTRING:
		return n.Rolename, nil
	}
	return b.opts.Role, nil
}

func (b *binder) typeOwner(list *ast.NodeList, owner string) (statement.Statement, error) {
	_, name, old, err := b.typeNamed(list)
	if err != nil {
		return nil, err
	}
	if old == nil {
		return nil, b.errorf(b.raw.Offset, stateNoObject, "type %q does not exist", name)
	}
	next := *old
	next.Owner = owner
	return &statement.Alter{What: b.alterTypeTag(), Relation: &next}, nil
}

// transfer completes OWNER TO for an object of the given kind. Naming the current owner changes
// nothing and, as in PostgreSQL, requires no privilege.
func (b *binder) transfer(
	st *statement.AlterOwner, kind, current string,
) (statement.Statement, error) {
	switch {
	case current == st.Owner:
		return &statement.Alter{What: st.Tag()}, nil
	case !b.rules.Supports(feature.OwnerChanges):
		return nil, b.unsupported(b.raw.Offset, "changing the owner of a "+kind+" is",
			"It needs protocol version 4. Create it as its owner.")
	}
	return st, nil
}
