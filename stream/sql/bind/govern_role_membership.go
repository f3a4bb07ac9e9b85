package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/sql/statement"
)

// grantRole binds GRANT role, ... TO role, ... and REVOKE role, ... FROM role, ...
func (b *binder) grantRole(s *ast.GrantRoleStmt) (statement.Statement, error) {
	at := b.raw.Offset
	if HasItems(s.Opt) || s.Grantor != nil {
		return nil, b.unsupported(at, "an option or GRANTED BY for a membership is",
			"A member inherits the role's privileges and can SET ROLE to it. Only the role's "+
				"organisation can grant it.")
	}
	if len(Items(s.GrantedRoles))*len(Items(s.GranteeRoles)) > b.maxGrants() {
		return nil, b.limitf(at, stateProgramLimit, "a statement can change at most %d grants",
			b.maxGrants())
	}
	out := &statement.GrantRole{Revoke: !s.IsGrant}
	for _, n := range Items(s.GrantedRoles) {
		p, ok := n.(*ast.AccessPriv)
		if !ok || HasItems(p.Cols) {
			return nil, b.errorf(at, "0LP01", "column names cannot be included in GRANT/REVOKE ROLE")
		}
		out.Groups = append(out.Groups, p.PrivName)
	}
	for _, n := range Items(s.GranteeRoles) {
		role, err := b.grantee(n)
		if err != nil {
			return nil, err
		}
		if role == "" {
			return nil, b.errorf(at, stateNoObject, `role "public" does not exist`)
		}
		out.Members = append(out.Members, role)
	}
	return out, nil
}

// roleOption binds IN ROLE, [NO]LOGIN or INHERIT in CREATE ROLE, and reports whether d is one.
func roleOption(d *ast.DefElem, out *statement.CreateRole) bool {
	if list, ok := d.Arg.(*ast.NodeList); ok && d.Defname == "addroleto" {
		names, ok := roleNames(list)
		out.Groups = append(out.Groups, names...)
		return ok
	}
	on, ok := d.Arg.(*ast.Boolean)
	if ok && d.Defname == "canlogin" {
		out.NoLogin = !on.BoolVal
		return true
	}
	return ok && d.Defname == "inherit" && on.BoolVal
}

// alterRoleOptions binds ALTER ROLE name [NO]LOGIN, or JOINT.
func (b *binder) alterRoleOptions(s *ast.AlterRoleStmt) (statement.Statement, error) {
	if b.raw.Clauses.Joint != nil {
		return b.alterJointRole(s)
	}
	var options statement.CreateRole
	if list := Items(s.Options); len(list) == 1 && s.Role.Roletype == ast.ROLESPEC_CSTRING {
		if d, ok := list[0].(*ast.DefElem); ok && d.Defname == "canlogin" && roleOption(d, &options) {
			out := &statement.AlterRole{Name: s.Role.Rolename, Setting: "nologin"}
			if options.NoLogin {
				out.Value = "on"
			}
			return out, nil
		}
	}
	return nil, b.unsupported(b.raw.Offset, "this form of ALTER ROLE is",
		"Name one role, and write LOGIN, NOLOGIN or SET name = value.")
}
