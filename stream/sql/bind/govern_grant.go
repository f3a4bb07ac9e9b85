package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql/statement"
)

// grant binds GRANT ... ON relation, ... TO role, ... [WRITERS (...)], and REVOKE ... FROM.
func (b *binder) grant(s *ast.GrantStmt) (statement.Statement, error) {
	if s.Grantor != nil && !b.rules.Has(legacy.GrantedByIgnored) {
		return nil, b.unsupported(b.raw.Offset, "GRANTED BY is",
			"The grantor is always the role that signs the statement.")
	}
	if s.Objtype == ast.OBJECT_SCHEMA && b.rules.Supports(feature.Schemas) {
		return b.grantSchema(s)
	}
	if b.raw.Clauses.OnModel ||
		routineTargets[s.Objtype] != "" && b.rules.Supports(feature.Routines) {
		return b.grantExecute(s)
	}
	if err := b.checkGrant(s); err != nil {
		return nil, err
	}
	whole, onColumns := b.splitPrivileges(s.Privileges)
	privileges, err := b.privileges(whole)
	if err != nil {
		return nil, err
	}
	relations, err := b.grantTargets(s)
	if err != nil {
		return nil, err
	}
	grantees := b.grantees(s)
	if n := len(relations) * len(grantees); n > b.maxGrants() {
		return nil, b.limitf(b.raw.Offset, stateProgramLimit,
			"a statement can change at most %d grants", b.maxGrants())
	} else if n == 0 {
		return b.emptyGrant(s, grantees)
	}
	var all []*statement.Grant
	for _, r := range relations {
		granted := privileges
		columns, err := b.columnPrivileges(onColumns, r)
		if err != nil {
			return nil, err
		}
		if b.rules.Supports(feature.PrivilegesByKind) && (onColumns == nil || privileges != nil) {
			if granted, err = b.applicablePrivileges(s, r, privileges); err != nil {
				return nil, err
			}
		}
		for _, n := range grantees {
			role, err := b.grantee(n)
			if err != nil {
				return nil, err
			}
			st := &statement.Grant{
				Relation: r.ID, Name: r.Name, Role: role, Privileges: granted, Revoke: !s.IsGrant,
				Columns: columns,
			}
			if err := b.writers(st, r); err != nil {
				return nil, err
			}
			all = append(all, st)
		}
	}
	all[0].Also = all[1:]
	all[0].Cascade = s.Behavior == ast.DropCascade && !s.IsGrant &&
		!b.rules.Has(legacy.NamingPreventsDrop)
	return all[0], nil
}

// emptyGrant binds a GRANT or REVOKE that applies to no relation. Its roles must still exist.
func (b *binder) emptyGrant(s *ast.GrantStmt, grantees []ast.Node) (statement.Statement, error) {
	out := &statement.Grant{Revoke: !s.IsGrant}
	if b.rules.Has(legacy.EmptyGrantIgnoresRoles) {
		return out, nil
	}
	for _, n := range grantees {
		role, err := b.grantee(n)
		if err != nil {
			return nil, err
		}
		out.Also = append(out.Also, &statement.Grant{Role: role})
	}
	return out, nil
}

// predefinedRoles are PostgreSQL's. Scripts grant to them, but here no role can be their member.
var predefinedRoles = []string{
	"pg_checkpoint", "pg_execute_server_program", "pg_monitor", "pg_read_all_data",
	"pg_read_all_settings", "pg_read_all_stats", "pg_read_server_files", "pg_signal_backend",
	"pg_stat_scan_tables", "pg_write_all_data", "pg_write_server_files",
}

// grantees returns the roles that a GRANT or REVOKE names, without the predefined ones.
func (b *binder) grantees(s *ast.GrantStmt) []ast.Node {
	return slices.DeleteFunc(slices.Clone(Items(s.Grantees)), func(n ast.Node) bool {
		role, ok := n.(*ast.RoleSpec)
		if !ok || !b.rules.Supports(feature.IdleGrants) ||
			!slices.Contains(predefinedRoles, role.Rolename) {
			return false
		}
		b.notice("00000", txt.Sprintf("role %q cannot have members, skipping", role.Rolename), "")
		return true
	})
}

func (b *binder) maxGrants() int {
	if !b.rules.Supports(feature.BulkGrants) {
		return statement.MaxFormerGrants
	}
	return statement.MaxGrants
}

// checkGrant rejects the forms of GRANT and REVOKE that are not supported.
func (b *binder) checkGrant(s *ast.GrantStmt) error {
	at := b.raw.Offset
	several := len(Items(s.Objects)) != 1 || len(Items(s.Grantees)) != 1
	switch {
	case !s.IsGrant && !b.rules.Supports(feature.Members):
		return b.unsupported(at, "REVOKE is", hintUpgrade)
	case s.GrantOption:
		return b.unsupported(at, "WITH GRANT OPTION is",
			"Let the owner grant the privilege to each role.")
	case s.Objtype != ast.OBJECT_TABLE && !b.supportedTarget(s):
		return b.unsupported(at, "GRANT ON "+s.Objtype.String()+" is",
			"Grant privileges on existing relations, sequences, functions and schemas.")
	case !b.supportedTarget(s) || !HasItems(s.Objects) || !HasItems(s.Grantees):
		return b.unsupported(at, "this kind of GRANT is",
			"Grant privileges on existing relations, sequences, functions and schemas.")
	case several && !b.rules.Supports(feature.Members):
		return b.unsupported(at, "GRANT on several relations or to several roles is",
			"Write one GRANT for each.")
	case !s.IsGrant && b.raw.Clauses.Writers != nil:
		return b.unsupported(at, "REVOKE with WRITERS is",
			"REVOKE INSERT closes all producers of the role.")
	}
	return nil
}

// supportedTarget reports whether a GRANT is on a kind of object that has privileges.
func (b *binder) supportedTarget(s *ast.GrantStmt) bool {
	if !b.rules.Supports(feature.BulkGrants) {
		return s.Targtype == ast.ACL_TARGET_OBJECT && s.Objtype == ast.OBJECT_TABLE
	}
	return (s.Objtype == ast.OBJECT_TABLE || s.Objtype == ast.OBJECT_SEQUENCE) &&
		s.Targtype != ast.ACL_TARGET_DEFAULTS
}

// grantee returns the role that a GRANT names, or "" for PUBLIC.
func (b *binder) grantee(n ast.Node) (string, error) {
	role, ok := n.(*ast.RoleSpec)
	switch {
	case ok && role.Roletype == ast.ROLESPEC_CSTRING:
		return role.Rolename, nil
	case !b.rules.Supports(feature.Members):
		return "", b.unsupported(n.Location(), "GRANT to PUBLIC or CURRENT_USER is", "Name the role.")
	case ok && role.Roletype == ast.ROLESPEC_PUBLIC && b.raw.Clauses.Writers == nil:
		return "", nil
	case ok && role.Roletype == ast.ROLESPEC_PUBLIC:
		return "", b.unsupported(n.Location(), "GRANT to PUBLIC with WRITERS is",
			"Name the role whose producers the stream waits for.")
	}
	return b.opts.Role, nil
}

var privilegeNames = map[string]statement.Privilege{
	"insert": statement.PrivInsert, "select": statement.PrivSelect, "update": statement.PrivUpdate,
	"delete": statement.PrivDelete, "references": statement.PrivReferences,
	"usage": statement.PrivUsage, "retract": statement.PrivRetract,
}

// privileges binds a privilege list. ALL yields nil, since its meaning depends on the relation.
func (b *binder) privileges(list *ast.NodeList) ([]statement.Privilege, error) {
	if !b.rules.Supports(feature.PrivilegesByKind) {
		return b.privilegesV1(list)
	}
	return b.namedPrivileges(list, privilegeNames, "The privileges are INSERT, SELECT, UPDATE, "+
		"DELETE and REFERENCES, for sequences USAGE, SELECT and UPDATE.")
}

func (b *binder) namedPrivileges(
	list *ast.NodeList, names map[string]statement.Privilege, hint string,
) ([]statement.Privilege, error) {
	var out []statement.Privilege
	for _, n := range Items(list) {
		p, ok := n.(*ast.AccessPriv)
		if !ok {
			continue
		}
		priv, known := names[txt.ToLower(p.PrivName)]
		if !known || HasItems(p.Cols) ||
			priv == statement.PrivRetract && !b.rules.Supports(feature.RetractPrivilege) {
			return nil, b.unsupported(b.raw.Offset, "this privilege is", hint)
		}
		out = append(out, priv)
	}
	slices.Sort(out)
	return slices.Compact(out), nil
}

// writers binds WRITERS (...), which opens the lanes of the named producers on a stream.
func (b *binder) writers(st *statement.Grant, r *catalog.Relation) error {
	for _, w := range b.raw.Clauses.Writers {
		if r.Kind != catalog.Stream || !slices.Contains(st.Privileges, statement.PrivInsert) {
			return b.errorf(w.At, stateBadTable, "WRITERS belongs to GRANT INSERT on a stream")
		}
		st.Writers = append(st.Writers, w.Name)
	}
	slices.Sort(st.Writers)
	st.Writers = slices.Compact(st.Writers)
	return nil
}
