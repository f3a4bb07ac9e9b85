package bind

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/policy"
)

// setsRowSecurity reports whether a subcommand concerns row-level security or the option blinded.
func setsRowSecurity(cmd *ast.AlterTableCmd) bool {
	switch cmd.Subtype {
	case ast.AT_EnableRowSecurity, ast.AT_DisableRowSecurity, ast.AT_ForceRowSecurity,
		ast.AT_NoForceRowSecurity:
		return true
	case ast.AT_SetRelOptions, ast.AT_ResetRelOptions:
		list, _ := cmd.Def.(*ast.NodeList)
		return slices.ContainsFunc(Items(list), func(n ast.Node) bool {
			d, ok := n.(*ast.DefElem)
			return ok && d.Defname == catalog.OptionBlinded
		})
	}
	return false
}

// rowSecurity binds a subcommand for which setsRowSecurity is true.
func (c *alteration) rowSecurity(cmd *ast.AlterTableCmd) error {
	switch cmd.Subtype {
	case ast.AT_ForceRowSecurity, ast.AT_NoForceRowSecurity:
		return c.forcePolicies(cmd.Subtype == ast.AT_ForceRowSecurity)
	case ast.AT_SetRelOptions, ast.AT_ResetRelOptions:
		return c.setBlinded(cmd)
	}
	return c.edit(func(p *policies) error {
		p.Enabled = cmd.Subtype == ast.AT_EnableRowSecurity
		return nil
	})
}

// forcePolicies binds FORCE and NO FORCE ROW LEVEL SECURITY.
func (c *alteration) forcePolicies(force bool) error {
	switch {
	case c.b.rules.Supports(feature.ForcedPolicies):
		return c.edit(func(p *policies) error {
			p.Forced = force
			return nil
		})
	case force:
		return c.b.unsupported(c.at, "FORCE ROW LEVEL SECURITY is",
			"Give the relation to a role that applications do not use.")
	}
	return nil
}

// setBlinded binds SET (blinded = ...) and RESET (blinded). Setting it again replaces the secret.
func (c *alteration) setBlinded(cmd *ast.AlterTableCmd) error {
	list, option := Items(cmd.Def.(*ast.NodeList)), ""
	if len(list) > 1 {
		return c.b.unsupported(c.at, "changing blinded together with other options is",
			"Change it in a statement of its own.")
	}
	on, ok := booleanOption(list[0].(*ast.DefElem))
	if !ok {
		return c.b.errorf(c.at, stateBadParameter, "blinded requires a Boolean value")
	}
	if on && cmd.Subtype == ast.AT_SetRelOptions {
		option = strconv.FormatUint(uint64(c.next.Version), 10)
	}
	c.next.Options = c.next.Options.With(catalog.OptionBlinded, option)
	return nil
}

// dropPolicies drops the policies that read a column. Without cascade, any is an error.
func (c *alteration) dropPolicies(column int, cascade bool) error {
	return c.edit(func(p *policies) error {
		var names []string
		p.Policies = slices.DeleteFunc(p.Policies, func(one catalog.Policy) bool {
			reads := policy.Reads(one, column)
			if reads {
				names = append(names, fmt.Sprintf("policy %s on table %s", one.Name, c.old.Name))
			}
			return reads
		})
		if len(names) == 0 {
			return nil
		}
		if cascade {
			c.b.cascadeNotice(names)
			return nil
		}
		what := fmt.Sprintf("column %s of table %s", c.next.Columns[column].Name, c.old.Name)
		e := c.b.errorf(c.at, stateDependents, "cannot drop %s because other objects depend on it",
			what)
		e.Detail = names[0] + " depends on " + what
		e.Hint = "Use DROP ... CASCADE to drop the dependent objects too."
		return e
	})
}

// checkNoPolicyReads refuses to change the type of a column that a policy reads.
func (c *alteration) checkNoPolicyReads(column int) error {
	c.b.Pay(len(c.next.Options.Get(catalog.OptionRowSecurity)))
	for _, p := range c.next.RowSecurity().Policies {
		if policy.Reads(p, column) {
			return c.b.errorf(c.at, stateUnsupported,
				"cannot alter type of a column used in a policy definition")
		}
	}
	return nil
}
