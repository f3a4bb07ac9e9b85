package alter

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/ddl"
	"weir/stream/sql/expression"
	"weir/stream/sql/parse"
)

// checkOf is the condition of a CHECK.
func checkOf(k catalog.Check) expr.Expr {
	e, _, err := expr.DecodeExpr(k.Expr)
	invariant.Check(err == nil, "CHECK %q does not decode: %v", k.Name, err)
	return e
}

// takeLengths takes the CHECK of a varchar's length off a column, and gives the others that read
// it.
func (c *change) takeLengths(i int) (others []string) {
	c.next.Checks = slices.DeleteFunc(c.next.Checks, func(k catalog.Check) bool {
		e := checkOf(k)
		if cols := expr.Columns(e); len(cols) != 1 || cols[0] != i {
			if slices.Contains(cols, i) {
				others = append(others, k.Name)
			}
			return false
		}
		own := ddl.IsLength(c.next, k)
		if !own {
			others = append(others, k.Name)
		}
		return own
	})
	return others
}

// rebind binds CHECK constraints again after a column that they read has changed its type.
func (c *change) rebind(names []string, col int) error {
	for i := range c.next.Checks {
		k := &c.next.Checks[i]
		if !slices.Contains(names, k.Name) {
			continue
		}
		raw, err := parse.Query("SELECT "+k.SQL, c.Meter)
		if err != nil {
			return err
		}
		q, _ := raw.Tree.(*ast.SelectStmt)
		e, err := c.Condition(q.TargetList.Items[0].(*ast.ResTarget).Val, &expression.Place{
			Scope: ddl.RowScope(c.next), Clause: "CHECK", NoTime: true,
		})
		if err != nil {
			c.AsError(err).Detail = "The constraint \"" + k.Name + "\" reads the column \"" +
				c.next.Columns[col].Name + "\"."
			return err
		}
		if k.Expr, err = c.Encoded(e); err != nil {
			return err
		}
		c.print(k)
		c.st.Judged = true
	}
	return nil
}

// print writes a CHECK with the names that columns have now.
func (c *change) print(k *catalog.Check) {
	names := make([]string, len(c.next.Columns))
	for i, col := range c.next.Columns {
		names[i] = col.Name
	}
	k.SQL = expr.Print(checkOf(*k), names)
}
