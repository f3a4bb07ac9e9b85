package alter

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/scope"
)

// setsViewOptions reports whether a subcommand is SET (...) or RESET (...) on a materialized view.
func (c *change) setsViewOptions(cmd *ast.AlterTableCmd) bool {
	return c.Options.CompleteViews && c.old.Kind == catalog.View &&
		(cmd.Subtype == ast.AT_SetRelOptions || cmd.Subtype == ast.AT_ResetRelOptions)
}

// viewOptions binds SET (...) or RESET (...) on a materialized view.
func (c *change) viewOptions(cmd *ast.AlterTableCmd) error {
	list, _ := cmd.Def.(*ast.NodeList)
	for _, n := range scope.Items(list) {
		d, ok := n.(*ast.DefElem)
		switch {
		case !ok || d.Defname != catalog.OptionOnError:
			return c.Unsupported(c.at, "changing an option of a materialized view other than on_error is",
				"Use CREATE OR REPLACE MATERIALIZED VIEW.")
		case cmd.Subtype == ast.AT_ResetRelOptions:
			c.next.Options = c.next.Options.With(catalog.OptionOnError, "")
		default:
			if err := c.OnError(c.next, d); err != nil {
				return err
			}
		}
	}
	return nil
}
