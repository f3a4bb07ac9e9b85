package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/stream/sql/statement"
)

// defaultTargets describes the kinds of objects that have default privileges.
var defaultTargets = map[ast.ObjectType]struct {
	kind       byte
	word       string
	privileges []statement.Privilege
}{
	ast.OBJECT_TABLE:    {statement.OnTables, "relation", relationPrivileges},
	ast.OBJECT_SEQUENCE: {statement.OnSequences, "sequence", sequencePrivileges},
	ast.OBJECT_FUNCTION: {
		statement.OnFunctions, "function", []statement.Privilege{statement.PrivExecute},
	},
	ast.OBJECT_SCHEMA: {
		statement.OnSchemas, "schema", []statement.Privilege{statement.PrivCreate, statement.PrivUsage},
	},
}

var defaultPrivilegeNames = map[string]statement.Privilege{
	"insert": statement.PrivInsert, "select": statement.PrivSelect, "update": statement.PrivUpdate,
	"delete": statement.PrivDelete, "references": statement.PrivReferences,
	"usage": statement.PrivUsage, "create": statement.PrivCreate, "execute": statement.PrivExecute,
}

// alterDefaultPrivileges binds ALTER DEFAULT PRIVILEGES [FOR ROLE ...] [IN SCHEMA ...].
func (b *binder) alterDefaultPrivileges(s *ast.AlterDefaultPrivilegesStmt) (
	statement.Statement, error,
) {
	at := b.raw.Offset
	target, known := defaultTargets[s.Action.Objtype]
	switch {
	case !known:
		return nil, b.unsupported(at, "ALTER DEFAULT PRIVILEGES ON TYPES is",
			"Every role can use every type.")
	case s.Action.GrantOption:
		return nil, b.unsupported(at, "WITH GRANT OPTION is",
			"Let the owner grant the privilege to each role.")
	}
	st := &statement.GrantSchema{Revoke: !s.Action.IsGrant, Future: target.kind}
	if err := b.defaultScope(s.Options, st); err != nil {
		return nil, err
	}
	for _, n := range Items(s.Action.Privileges) {
		p, _ := n.(*ast.AccessPriv)
		name := txt.ToLower(p.PrivName)
		priv, known := defaultPrivilegeNames[name]
		if HasItems(p.Cols) {
			return nil, b.errorf(at, "0LP01", "default privileges cannot be set for columns")
		}
		if !known || !slices.Contains(target.privileges, priv) {
			return nil, b.errorf(at, "0LP01", "invalid privilege type %s for %s",
				txt.ToUpper(name), target.word)
		}
		st.Privileges = append(st.Privileges, priv)
	}
	if len(st.Privileges) == 0 { // ALL
		st.Privileges = target.privileges
	}
	st.Privileges = slices.Compact(slices.Sorted(slices.Values(st.Privileges)))
	if err := b.schemaGrantees(s.Action, st); err != nil {
		return nil, err
	}
	if len(st.Creators)*max(1, len(st.Schemas))*len(st.Roles) > b.maxGrants() {
		return nil, b.limitf(at, stateProgramLimit, "a statement can change at most %d grants",
			b.maxGrants())
	}
	return st, nil
}

// defaultScope binds FOR ROLE and IN SCHEMA.
func (b *binder) defaultScope(options *ast.NodeList, st *statement.GrantSchema) error {
	at := b.raw.Offset
	for _, n := range Items(options) {
		d, _ := n.(*ast.DefElem)
		list, _ := d.Arg.(*ast.NodeList)
		roles := d.Defname == "roles"
		if roles && st.Creators != nil || !roles && st.Schemas != nil {
			return b.errorf(at, stateSyntax, "conflicting or redundant options")
		}
		for _, item := range Items(list) {
			if !roles {
				id, err := b.schema(objectName(item), at)
				if st.Schemas = append(st.Schemas, id); err != nil {
					return err
				}
				continue
			}
			role, err := b.grantee(item)
			if st.Creators = append(st.Creators, role); err != nil || role == "" {
				return b.errorf(at, stateNoObject, `role "public" does not exist`)
			}
		}
	}
	if st.Creators == nil {
		st.Creators = []string{b.opts.Role}
	}
	if st.Schemas != nil && st.Future == statement.OnSchemas {
		return b.errorf(at, "0LP01", "cannot use IN SCHEMA clause when using GRANT/REVOKE ON SCHEMAS")
	}
	return nil
}
