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

// checkOf decodes the condition of a CHECK constraint.
func checkOf(k catalog.Check) expr.Expr {
	e, _, err := expr.DecodeExpr(k.Expr)
	invariant.Check(err == nil, "CHECK %q does not decode: %v", k.Name, err)
	return e
}

// dropLengthChecks removes the CHECK constraints that enforce the varchar length of column i. It
// returns the names of the other checks that read the column.
func (c *change) dropLengthChecks(i int) (others []string) {
	c.next.Checks = slices.DeleteFunc(c.next.Checks, func(k catalog.Check) bool {
		e := checkOf(k)
		if cols := expr.Columns(e); len(cols) != 1 || cols[0] != i {
			if slices.Contains(cols, i) {
				others = append(others, k.Name)
			}
			return false
		}
		isLength := ddl.IsLengthCheck(c.next, k)
		if !isLength {
			others = append(others, k.Name)
		}
		return isLength
	})
	return others
}

// rebind binds the named CHECK constraints again, after the type of column col has changed.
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
		e, err := c.Condition(q.TargetList.Items[0].(*ast.ResTarget).Val, &expression.Context{
			Scope: ddl.RowScope(c.next), Clause: "CHECK", NoTime: true,
		})
		if err != nil {
			c.AsError(err).Detail = "The constraint \"" + k.Name + "\" reads the column \"" +
				c.next.Columns[col].Name + "\"."
			return err
		}
		if k.Expr, err = c.EncodeExpr(e); err != nil {
			return err
		}
		c.reprint(k)
		c.st.Judged = true
	}
	return nil
}

// reprint regenerates the SQL text of a CHECK constraint with the current column names.
func (c *change) reprint(k *catalog.Check) {
	names := make([]string, len(c.next.Columns))
	for i, col := range c.next.Columns {
		names[i] = col.Name
	}
	k.SQL = expr.Print(checkOf(*k), names)
}
