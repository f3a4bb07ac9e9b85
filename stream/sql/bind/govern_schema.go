package bind

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

// createSchema binds CREATE SCHEMA [IF NOT EXISTS] name [AUTHORIZATION role].
func (b *binder) createSchema(s *ast.CreateSchemaStmt) (statement.Statement, error) {
	at := b.raw.Offset
	if HasItems(s.SchemaElts) {
		return nil, b.unsupported(at, "CREATE SCHEMA with schema elements is",
			"Create the schema first, and then its objects.")
	}
	st := &statement.CreateSchema{Name: s.Schemaname}
	if s.Authrole != nil {
		if s.Authrole.Roletype == ast.ROLESPEC_PUBLIC && !b.rules.Has(legacy.PublicMeansSigner) {
			return nil, b.errorf(at, stateNoObject, `role "public" does not exist`)
		}
		if st.Owner = s.Authrole.Rolename; s.Authrole.Roletype != ast.ROLESPEC_CSTRING {
			st.Owner = b.opts.Role
		}
		if st.Name == "" {
			st.Name = st.Owner
		}
	}
	err := b.catalog.CheckNewSchema(st.Name)
	if err != nil && s.IfNotExists && b.asError(err).SQLState == "42P06" {
		b.notice("42P06", "schema \""+st.Name+"\" already exists, skipping", "")
		st.Exists = true
		return st, nil
	}
	if err != nil {
		return nil, b.positioned(at, err)
	}
	return st, nil
}

// dropSchema binds DROP SCHEMA [IF EXISTS] name, ... [CASCADE | RESTRICT].
func (b *binder) dropSchema(s *ast.DropStmt) (statement.Statement, error) {
	st := &statement.DropSchema{}
	for _, n := range Items(s.Objects) {
		name := objectName(n)
		id, err := b.schema(name, n.Location())
		switch {
		case name == "pg_catalog" || name == "information_schema" || err == nil && id == catalog.Public:
			return nil, b.errorf(n.Location(), stateDependents,
				"cannot drop schema %s because it is required by the database system", name)
		case err != nil && s.MissingOk:
			b.notice("00000", "schema \""+name+"\" does not exist, skipping", "")
		case err != nil:
			return nil, err
		case !slices.Contains(st.Schemas, id):
			st.Schemas = append(st.Schemas, id)
		}
	}
	return st, b.dropContents(st, s.Behavior == ast.DropCascade)
}

// objectName returns a name from the object list of a DROP or GRANT.
func objectName(n ast.Node) string {
	switch n := n.(type) {
	case *ast.String:
		return n.SVal
	case *ast.NodeList:
		return LastPart(n)
	}
	return ""
}

// content names a relation that is dropped with a schema.
func (b *binder) content(r *catalog.Relation) string {
	if r.Kind == catalog.View || r.Kind == catalog.PlainView {
		return b.dependent(r)
	}
	return cmp.Or(kindWord(r.Kind), "type") + " " + QualifiedName(b.catalog, r)
}

// dropContents adds to st the contents of its schemas and their dependents. Without cascade, a
// schema that is not empty is an error.
func (b *binder) dropContents(st *statement.DropSchema, cascade bool) error {
	drop := map[uint32]*catalog.Relation{}
	var cascaded []string
	for _, id := range st.Schemas {
		relations, functions := b.catalog.InSchema(id)
		for _, r := range relations {
			if s := r.Sequence; s != nil && b.catalog.ByID(s.Table) != nil &&
				b.catalog.ByID(s.Table).Schema == id {
				continue // dropped with the column that owns it
			}
			for _, d := range append(b.catalog.Users(r.ID), r) {
				if drop[d.ID] == nil {
					drop[d.ID] = d
					cascaded = append(cascaded, b.content(d))
				}
			}
		}
		for _, f := range functions {
			st.Functions = append(st.Functions, f.ID)
			cascaded = append(cascaded,
				"function "+parse.QuoteIdent(b.catalog.SchemaName(id))+"."+f.Signature())
		}
		if len(cascaded) > 0 && !cascade {
			name := b.catalog.SchemaName(id)
			e := b.errorf(b.raw.Offset, stateDependents,
				"cannot drop schema %s because other objects depend on it", name)
			e.Detail = strings.Join(cascaded, " depends on schema "+name+"\n") + " depends on schema " + name
			e.Hint = "Use DROP ... CASCADE to drop the dependent objects too."
			return e
		}
	}
	b.cascadeNotice(cascaded)
	if err := b.dropOutside(st, drop); err != nil {
		return err
	}
	all, _ := b.catalog.InOrder()
	for _, r := range slices.Backward(all) {
		if drop[r.ID] != nil {
			st.Relations = append(st.Relations, r.ID)
		}
	}
	return nil
}

// dropOutside treats the users of a schema's functions, sequences and enums as dropping each of
// those with CASCADE would.
func (b *binder) dropOutside(
	st *statement.DropSchema, drop map[uint32]*catalog.Relation,
) (err error) {
	if b.rules.Has(legacy.DropSchemaIgnoresUsers) {
		return nil
	}
	st.Functions, err = b.cascadeSchema(drop, st.Functions)
	for _, id := range slices.Sorted(maps.Keys(drop)) {
		if err == nil && drop[id].Kind == catalog.Enum {
			err = b.checkEnumUnused(drop[id], drop, st.Functions)
		}
	}
	return err
}

var schemaPrivileges = map[string]statement.Privilege{
	"create": statement.PrivCreate, "usage": statement.PrivUsage,
}

// grantSchema binds GRANT and REVOKE ... ON SCHEMA.
func (b *binder) grantSchema(s *ast.GrantStmt) (statement.Statement, error) {
	at := b.raw.Offset
	if s.GrantOption {
		return nil, b.unsupported(at, "WITH GRANT OPTION is",
			"Let the owner grant the privilege to each role.")
	}
	st := &statement.GrantSchema{Revoke: !s.IsGrant}
	for _, n := range Items(s.Objects) {
		id, err := b.schema(objectName(n), at)
		if err != nil {
			return nil, err
		}
		st.Schemas = append(st.Schemas, id)
	}
	for _, n := range Items(s.Privileges) {
		p, _ := n.(*ast.AccessPriv)
		priv, known := schemaPrivileges[txt.ToLower(p.PrivName)]
		if !known || HasItems(p.Cols) {
			return nil, b.errorf(at, "0LP01", "invalid privilege type %s for schema",
				txt.ToUpper(p.PrivName))
		}
		st.Privileges = append(st.Privileges, priv)
	}
	if len(st.Privileges) == 0 { // ALL
		st.Privileges = []statement.Privilege{statement.PrivCreate, statement.PrivUsage}
	}
	slices.Sort(st.Privileges)
	st.Privileges = slices.Compact(st.Privileges)
	return st, b.schemaGrantees(s, st)
}

// schemaGrantees binds the roles of a statement whose privileges are bound.
func (b *binder) schemaGrantees(s *ast.GrantStmt, st *statement.GrantSchema) error {
	creates := !st.Revoke && slices.Contains(st.Privileges, statement.PrivCreate)
	for _, n := range b.grantees(s) {
		role, ok := n.(*ast.RoleSpec)
		public := ok && role.Roletype == ast.ROLESPEC_PUBLIC
		switch {
		case ok && role.Roletype == ast.ROLESPEC_CSTRING:
			st.Roles = append(st.Roles, role.Rolename)
		case b.rules.Supports(feature.SchemaUsage) && !public:
			st.Roles = append(st.Roles, b.opts.Role)
		case b.rules.Supports(feature.SchemaUsage) && !creates:
			st.Roles = append(st.Roles, "")
		case b.rules.Supports(feature.SchemaUsage):
			return b.unsupported(b.raw.Offset, "CREATE on a schema for PUBLIC is", "Name the role.")
		case public && !st.Revoke && !creates: // every role has USAGE
		default:
			return b.unsupported(b.raw.Offset, st.Tag()+" for PUBLIC or CURRENT_USER is", "Name the role.")
		}
	}
	return nil
}
