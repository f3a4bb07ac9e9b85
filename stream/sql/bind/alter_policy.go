package bind

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

func (b *binder) createPolicy(s *ast.CreatePolicyStmt) (statement.Statement, error) {
	return b.editPolicies("CREATE POLICY", s.Table, false, func(p *policies) error {
		return p.create(s)
	})
}

func (b *binder) alterPolicy(s *ast.AlterPolicyStmt) (statement.Statement, error) {
	return b.editPolicies("ALTER POLICY", s.Table, false, func(p *policies) error {
		return p.alter(s)
	})
}

// policies is a change to the policies of a relation.
type policies struct {
	*alteration
	catalog.RowSecurity
}

func (b *binder) editPolicies(
	tag string, n *ast.RangeVar, missingOK bool, edit func(*policies) error,
) (statement.Statement, error) {
	c, err := b.begin(n, ast.OBJECT_TABLE, missingOK)
	if err != nil {
		return nil, err
	}
	if c.st.What = tag; c.old == nil {
		return c.st, nil
	}
	if err := c.edit(edit); err != nil {
		return nil, err
	}
	c.next.SQL = c.old.SQL // or else it would keep the constants of dropped policies
	return c.end()
}

// edit changes the policies in the new definition.
func (c *alteration) edit(edit func(*policies) error) error {
	if c.old.Kind == catalog.Numbers {
		return c.b.errorf(c.at, stateWrongObject, "%q is not a table", c.old.Name)
	}
	c.b.Pay(len(c.next.Options.Get(catalog.OptionRowSecurity)))
	p := &policies{c, c.next.RowSecurity()}
	if err := edit(p); err != nil {
		return err
	}
	slices.SortFunc(p.Policies, func(x, y catalog.Policy) int {
		return strings.Compare(x.Name, y.Name)
	})
	c.next.Options = c.next.Options.With(catalog.OptionRowSecurity, p.Encode())
	return nil
}

func (p *policies) find(name string) (int, error) {
	i := slices.IndexFunc(p.Policies, func(o catalog.Policy) bool { return o.Name == name })
	if i < 0 {
		return 0, p.b.errorf(0, stateNoObject, "policy %q for table %q does not exist", name,
			p.old.Name)
	}
	return i, nil
}

func (p *policies) checkUnused(name string) error {
	if _, err := p.find(name); err == nil {
		return p.b.errorf(0, "42710", "policy %q for table %q already exists", name, p.old.Name)
	}
	return nil
}

func (p *policies) create(s *ast.CreatePolicyStmt) error {
	one := catalog.Policy{Name: s.PolicyName, Restrictive: !s.Permissive}
	for _, c := range catalog.Commands() {
		if strings.EqualFold(c.String(), s.CmdName) {
			one.Command = c
		}
	}
	if err := p.setClauses(&one, s.Roles, s.Qual, s.WithCheck); err != nil {
		return err
	}
	if err := p.checkUnused(one.Name); err != nil {
		return err
	}
	if p.Policies = append(p.Policies, one); len(p.Policies) > catalog.MaxPolicies {
		return p.b.limitf(0, stateProgramLimit, "a relation can have at most %d policies",
			catalog.MaxPolicies)
	}
	return nil
}

func (p *policies) alter(s *ast.AlterPolicyStmt) error {
	i, err := p.find(s.PolicyName)
	if err != nil {
		return err
	}
	return p.setClauses(&p.Policies[i], s.Roles, s.Qual, s.WithCheck)
}

func (p *policies) rename(from, to string) error {
	if err := p.checkUnused(to); err != nil {
		return err
	}
	i, err := p.find(from)
	if err == nil {
		p.Policies[i].Name = to
	}
	return err
}

func (b *binder) dropPolicy(s *ast.DropStmt) (statement.Statement, error) {
	parts, _ := NameParts(s.Objects) // the parts of the relation's name, then the policy
	if len(parts) != 2 && len(parts) != 3 {
		return nil, b.unsupported(b.raw.Offset, "a database name in DROP POLICY is",
			"Name the relation as schema.name.")
	}
	name, n := parts[len(parts)-1], &ast.RangeVar{RelName: parts[len(parts)-2]}
	if len(parts) == 3 {
		n.SchemaName = parts[0]
	}
	return b.editPolicies("DROP POLICY", n, s.MissingOk, func(p *policies) error {
		i, err := p.find(name)
		if err == nil {
			p.Policies = slices.Delete(p.Policies, i, i+1)
		} else if s.MissingOk {
			b.notice("00000",
				txt.Sprintf("policy %q for relation %q does not exist, skipping", name, n.RelName), "")
			return nil
		}
		return err
	})
}

// setClauses binds those of the clauses TO, USING and WITH CHECK that a statement has.
func (p *policies) setClauses(
	one *catalog.Policy, roles *ast.NodeList, using, check ast.Node,
) (err error) {
	switch c := one.Command; {
	case !parse.IsNil(check) && (c == catalog.ForSelect || c == catalog.ForDelete):
		return p.b.errorf(0, stateSyntax, "WITH CHECK cannot be applied to SELECT or DELETE")
	case !parse.IsNil(using) && c == catalog.ForInsert:
		return p.b.errorf(0, stateSyntax, "only WITH CHECK expression allowed for INSERT")
	}
	if HasItems(roles) {
		one.Roles, err = p.roles(roles)
		p.st.Roles = one.Roles
	}
	if err == nil && !parse.IsNil(using) {
		one.Using, one.UsingQuery, err = p.clause(using, "using")
	}
	if err == nil && !parse.IsNil(check) {
		one.Check, one.CheckQuery, err = p.clause(check, "check")
	}
	return err
}

// roles binds the list after TO. The result is empty for PUBLIC.
func (p *policies) roles(list *ast.NodeList) (out []string, err error) {
	for _, n := range Items(list) {
		switch spec := n.(*ast.RoleSpec); spec.Roletype {
		case ast.ROLESPEC_PUBLIC:
			return nil, nil
		case ast.ROLESPEC_CSTRING:
			out = append(out, spec.Rolename)
		default:
			out = append(out, p.b.opts.Role)
		}
	}
	slices.Sort(out)
	if out = slices.Compact(out); len(out) > catalog.MaxPolicyRoles {
		return nil, p.b.limitf(0, stateProgramLimit, "a policy can name at most %d roles",
			catalog.MaxPolicyRoles)
	}
	return out, nil
}

// condition binds a condition that is stored as an expression. Its value must depend only on the
// row and the caller, so that changefeeds, past states and signed batches agree with queries.
func (p *policies) condition(n ast.Node) ([]byte, error) {
	sc := rowScope(p.next)
	sc.cols = slices.DeleteFunc(sc.cols, func(c scopeColumn) bool { return c.hidden })
	p.b.inDefault = true
	e, err := p.b.bindCondition(n, &exprContext{scope: sc, clause: "POLICY", noTime: true})
	switch p.b.inDefault = false; {
	case err != nil:
		return nil, err
	case p.b.callsUDF || p.b.runsBlobs:
		return nil, p.b.unsupported(n.Location(),
			"a user-defined function or a model in a policy is",
			"Write the condition with built-in functions.")
	case p.b.info.RanksEnums:
		return nil, p.b.unsupported(n.Location(), "the order of an enum in a policy is", "Use = or IN.")
	case defaultFollowsSession(e):
		return nil, p.b.unsupported(n.Location(), "a policy that depends on session settings is",
			"Name the time zone with AT TIME ZONE.")
	}
	return p.b.encodeExpr(expr.Rewrite(e, p.foldInteger))
}

// foldInteger evaluates the cast of a constant to an integer type, so that policy.FixedKey finds
// the constant.
func (p *policies) foldInteger(e expr.Expr) expr.Expr {
	call, ok := e.(*expr.Call)
	if !ok || len(call.Args) != 1 || !call.T.Kind.IsInteger() {
		return e
	}
	if _, ok := call.Args[0].(expr.Const); ok {
		if d, ok := p.b.constantOf(e); ok {
			return expr.Const{D: d, T: call.T}
		}
	}
	return e
}
