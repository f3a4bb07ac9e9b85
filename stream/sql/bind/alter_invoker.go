package bind

import (
	"cmp"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/catalog"
)

// plainViewOptions applies the options of CREATE VIEW, or of ALTER VIEW ... SET or RESET, to r.
// security_barrier has no effect, because every view is one.
func (b *binder) plainViewOptions(r *catalog.Relation, list *ast.NodeList, reset bool) error {
	for _, n := range Items(list) {
		d := n.(*ast.DefElem)
		if d.Defname == catalog.OptionCheck {
			option := txt.ToLower(optionText(d))
			if reset {
				option = ""
			} else if option != "local" && option != "cascaded" {
				e := b.errorf(0, stateBadParameter, "invalid value for enum option %q: %s", d.Defname,
					optionText(d))
				e.Detail = `Valid values are "local" and "cascaded".`
				return e
			}
			r.Options = r.Options.With(d.Defname, option)
		}
		if d.Defname != catalog.OptionInvoker {
			continue
		}
		on, ok := booleanOption(d)
		if !ok {
			return b.errorf(0, stateBadParameter, "invalid value for boolean option %q: %s", d.Defname,
				optionText(d))
		}
		if r.Options = r.Options.With(d.Defname, ""); on && !reset {
			r.Options = r.Options.With(d.Defname, "true")
		}
	}
	return nil
}

// checkPlainViewOptions rejects the options that a plain view cannot have.
func (b *binder) checkPlainViewOptions(list *ast.NodeList) error {
	for _, n := range Items(list) {
		if d, ok := n.(*ast.DefElem); !ok || d.Defname != "security_barrier" &&
			(d.Defname != catalog.OptionInvoker || !b.rules.Supports(feature.InvokerViews)) &&
			(d.Defname != catalog.OptionCheck || !b.rules.Supports(feature.UpdatableViews)) {
			return b.unsupported(n.Location(), "this option of a view is",
				"The options are security_barrier and, from protocol version 4 on, security_invoker "+
					"and check_option.")
		}
	}
	return nil
}

// setsPlainViewOptions reports whether a subcommand is SET (...) or RESET (...) on a plain view.
func (c *alteration) setsPlainViewOptions(cmd *ast.AlterTableCmd) bool {
	return c.b.rules.Supports(feature.InvokerViews) && c.old.Kind == catalog.PlainView &&
		(cmd.Subtype == ast.AT_SetRelOptions || cmd.Subtype == ast.AT_ResetRelOptions)
}

// plainViewOptions binds a subcommand for which setsPlainViewOptions is true.
func (c *alteration) plainViewOptions(cmd *ast.AlterTableCmd) error {
	list, _ := cmd.Def.(*ast.NodeList)
	if err := c.b.checkPlainViewOptions(list); err != nil {
		return err
	}
	if err := c.b.plainViewOptions(c.next, list, cmd.Subtype == ast.AT_ResetRelOptions); err != nil {
		return err
	}
	return cmp.Or(c.b.checkCheckOption(c.next), c.b.checkInvokerChange(c.old, c.next))
}

// checkInvokerChange refuses to change security_invoker under a materialized view, whose definition
// records with whose privileges it reads each input.
func (b *binder) checkInvokerChange(old, next *catalog.Relation) error {
	if old == nil || old.Invoker() == next.Invoker() {
		return nil
	}
	for _, r := range slices.Concat(b.catalog.Users(old.ID), b.catalog.Next().Users(old.ID)) {
		if r.Kind == catalog.View {
			return b.unsupported(0, "changing security_invoker of a view that "+b.dependent(r)+" reads is",
				"Create another view, and use that in CREATE OR REPLACE MATERIALIZED VIEW.")
		}
	}
	return nil
}
