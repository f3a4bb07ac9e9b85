package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/sql/parse"
)

// dropExpression turns a generated column into an ordinary one. Existing rows keep their values.
func (c *alteration) dropExpression(cmd *ast.AlterTableCmd) error {
	i, err := c.column(cmd.Name)
	if err != nil {
		return err
	}
	col := &c.next.Columns[i]
	if !col.Computed {
		if cmd.MissingOk {
			c.b.notice("00000", "column \""+col.Name+"\" of relation \""+c.next.Name+
				"\" is not a stored generated column, skipping", "")
			return nil
		}
		return c.b.errorf(c.at, "55000", "column %q of relation %q is not a stored generated column",
			col.Name, c.next.Name)
	}
	col.Computed, col.Default = false, nil
	return nil
}

// checkNotGenerated rejects SET DEFAULT and DROP DEFAULT on a generated column.
func (c *alteration) checkNotGenerated(i int, drop bool) error {
	col := c.next.Columns[i]
	if !col.Computed {
		return nil
	}
	e := c.b.errorf(c.at, stateSyntax, "column %q of relation %q is a generated column", col.Name,
		c.next.Name)
	if drop {
		e.Hint = "Use ALTER TABLE ... ALTER COLUMN ... DROP EXPRESSION instead."
	}
	return e
}

// checkRetype rejects changing the type of a column that a generated column depends on, and USING
// on a generated column.
func (c *alteration) checkRetype(i int, using ast.Node) error {
	col := c.next.Columns[i]
	if by := generatedFrom(c.next, i); len(by) > 0 {
		e := c.b.errorf(c.at, stateUnsupported,
			"cannot alter type of a column used by a generated column")
		e.Detail = "Column \"" + col.Name + "\" is used by generated column \"" +
			c.next.Columns[by[0]].Name + "\"."
		return e
	}
	if col.Computed && !parse.IsNil(using) {
		e := c.b.errorf(c.at, "42611", "cannot specify USING when altering type of generated column")
		e.Detail = "Column \"" + col.Name + "\" is a generated column."
		return e
	}
	return nil
}

// dropGenerated drops the generated columns that depend on column i. Without cascade, any such
// column is an error.
func (c *alteration) dropGenerated(i int, cascade bool) error {
	by := generatedFrom(c.next, i)
	if len(by) == 0 {
		return nil
	}
	name, table := c.next.Columns[i].Name, c.next.Name
	if !cascade {
		e := c.b.errorf(c.at, stateDependents,
			"cannot drop column %s of table %s because other objects depend on it",
			parse.QuoteIdent(name), parse.QuoteIdent(table))
		e.Detail = "column " + c.next.Columns[by[0]].Name + " of table " + table +
			" depends on column " + name + " of table " + table
		e.Hint = "Use DROP ... CASCADE to drop the dependent objects too."
		return e
	}
	for _, at := range by {
		cmd := &ast.AlterTableCmd{
			Subtype: ast.AT_DropColumn, Name: c.next.Columns[at].Name, Behavior: ast.DropCascade,
		}
		if err := c.dropColumn(cmd); err != nil {
			return err
		}
	}
	return nil
}
