package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
)

// setsViewOptions reports whether a subcommand is SET (...) or RESET (...) on a materialized view.
func (c *alteration) setsViewOptions(cmd *ast.AlterTableCmd) bool {
	return c.b.rules.Supports(feature.OnError) && c.old.Kind == catalog.View &&
		(cmd.Subtype == ast.AT_SetRelOptions || cmd.Subtype == ast.AT_ResetRelOptions)
}

// materializedViewOptions binds SET (...) or RESET (...) on a materialized view.
func (c *alteration) viewOptions(cmd *ast.AlterTableCmd) error {
	list, _ := cmd.Def.(*ast.NodeList)
	for _, n := range Items(list) {
		d, ok := n.(*ast.DefElem)
		switch {
		case !ok || d.Defname != catalog.OptionOnError:
			return c.b.unsupported(c.at,
				"changing an option of a materialized view other than on_error is",
				"Use CREATE OR REPLACE MATERIALIZED VIEW.")
		case cmd.Subtype == ast.AT_ResetRelOptions:
			c.next.Options = c.next.Options.With(catalog.OptionOnError, "")
		default:
			if err := c.b.onError(c.next, d); err != nil {
				return err
			}
		}
	}
	return nil
}
