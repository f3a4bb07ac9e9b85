package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/sql/statement"
)

// createRole binds CREATE ROLE name [IN ROLE role, ...] [NOLOGIN] [ADMIN 'KEY', ...].
func (b *binder) createRole(s *ast.CreateRoleStmt) (statement.Statement, error) {
	out := &statement.CreateRole{Name: s.Role}
	if b.raw.Clauses.Joint != nil {
		var err error
		out.Joint, err = b.joint()
		return out, err
	}
	for _, key := range b.raw.Clauses.Admins {
		out.Admins = append(out.Admins, key.Name)
	}
	for _, n := range Items(s.Options) {
		d, ok := n.(*ast.DefElem)
		if !ok {
			continue
		}
		list, _ := d.Arg.(*ast.NodeList)
		names, ok := roleNames(list)
		switch {
		case b.rules.Supports(feature.RoleMembership):
			if !roleOption(d, out) {
				return nil, b.unsupported(d.Location(), "this option of CREATE ROLE is",
					`The options are IN ROLE, LOGIN, NOLOGIN, INHERIT and ADMIN 'KEY'.`)
			}
		case ok && d.Defname == "addroleto" && len(names) == 1:
			out.In = names[0]
		default:
			return nil, b.unsupported(d.Location(), "this option of CREATE ROLE is",
				`The options are IN ROLE organisation and ADMIN 'KEY'.`)
		}
	}
	return out, nil
}

// alterJointRole binds ALTER ROLE name JOINT (...).
func (b *binder) alterJointRole(s *ast.AlterRoleStmt) (statement.Statement, error) {
	if s.Role.Roletype != ast.ROLESPEC_CSTRING || HasItems(s.Options) {
		return nil, b.unsupported(b.raw.Offset, "this form of ALTER ROLE is", "Name one role.")
	}
	j, err := b.joint()
	return &statement.AlterRole{Name: s.Role.Rolename, Joint: j}, err
}

// joint binds the JOINT clause. By default, all members must approve.
func (b *binder) joint() (*statement.Joint, error) {
	clause, out := b.raw.Clauses.Joint, new(statement.Joint)
	for _, m := range clause.Members {
		b.PaySearch(len(out.Members))
		at, twice := slices.BinarySearch(out.Members, m.Name)
		if twice {
			return nil, b.errorf(m.At, "42710", "member %q is named more than once", m.Name)
		}
		out.Members = slices.Insert(out.Members, at, m.Name)
	}
	if out.Approvals = len(out.Members); clause.Approvals != nil {
		out.Approvals = *clause.Approvals
	}
	if clause.Share != nil {
		out.Share = *clause.Share
	}
	switch n := len(out.Members); {
	case out.Approvals < 1 || out.Approvals > n:
		return nil, b.errorf(b.raw.Offset, "22023",
			"approvals must be from 1 to %d, the number of members", n)
	case clause.Share != nil && (out.Share < 1 || out.Share > 100):
		return nil, b.errorf(b.raw.Offset, "22023", "share must be a percentage from 1 to 100")
	}
	return out, nil
}

// roleNames returns the names in a list of roles. ok is false if the list is empty or contains a
// keyword such as CURRENT_USER.
func roleNames(list *ast.NodeList) (out []string, ok bool) {
	for _, n := range Items(list) {
		r, named := n.(*ast.RoleSpec)
		if !named || r.Roletype != ast.ROLESPEC_CSTRING {
			return nil, false
		}
		out = append(out, r.Rolename)
	}
	return out, len(out) > 0
}

// alterRole binds ALTER ROLE name SET setting = value, and RESET.
func (b *binder) alterRole(s *ast.AlterRoleSetStmt) (statement.Statement, error) {
	name, value, err := b.setting(s.Setstmt)
	if err != nil {
		return nil, err
	}
	if s.Role == nil || s.Role.Roletype != ast.ROLESPEC_CSTRING || s.Database != "" {
		return nil, b.unsupported(b.raw.Offset, "this form of ALTER ROLE is", "Name one role.")
	}
	return &statement.AlterRole{Name: s.Role.Rolename, Setting: name, Value: value}, nil
}

// alterSystem binds ALTER SYSTEM SET parameter = value.
func (b *binder) alterSystem(s *ast.AlterSystemStmt) (statement.Statement, error) {
	name, value, err := b.setting(s.Setstmt)
	if err != nil {
		return nil, err
	}
	return &statement.AlterSystem{Name: name, Value: value}, nil
}

// setting binds SET name = value. For RESET, the value is empty.
func (b *binder) setting(s *ast.VariableSetStmt) (name, value string, err error) {
	switch {
	case s.Kind == ast.VAR_RESET || s.Kind == ast.VAR_SET_DEFAULT:
		return txt.ToLower(s.Name), "", nil
	case s.Kind != ast.VAR_SET_VALUE || len(Items(s.Args)) != 1:
		return "", "", b.unsupported(b.raw.Offset, "this setting is", "Write SET name = value.")
	}
	value, ok := settingText(s.Args.Items[0])
	if !ok || value == "" {
		return "", "", b.unsupported(b.raw.Offset, "this value of a setting is",
			"Write a word, a number or a string.")
	}
	return txt.ToLower(s.Name), value, nil
}

// dropRole binds DROP ROLE [IF EXISTS] name, ...
func (b *binder) dropRole(s *ast.DropRoleStmt) (statement.Statement, error) {
	names, ok := roleNames(s.Roles)
	if !ok {
		return nil, b.unsupported(b.raw.Offset, "DROP ROLE of CURRENT_USER is", "Name the role.")
	}
	return &statement.DropRole{Names: names, Exists: s.MissingOk}, nil
}
