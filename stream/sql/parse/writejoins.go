package parse

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"
)

// CheckWriteJoins rejects an UPDATE or DELETE whose FROM or USING list has an inner join with a
// condition. Protocol versions 1 and 2 ignore that condition and change the wrong rows. They
// execute joins correctly inside a subquery or an outer join, so those are accepted.
func CheckWriteJoins(raw *Raw) error {
	if !strings.Contains(raw.Canonical, "JOIN") && !strings.Contains(raw.Canonical, "join") {
		return nil // fast path that avoids walking the tree
	}
	var found *ast.JoinExpr
	var verb, clause string
	Visit(raw.Tree, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.UpdateStmt:
			if j := raw.conditionalJoin(n.FromClause); j != nil {
				found, verb, clause = j, "UPDATE", "FROM"
			}
		case *ast.DeleteStmt:
			if j := raw.conditionalJoin(n.UsingClause); j != nil {
				found, verb, clause = j, "DELETE", "USING"
			}
		}
		return found == nil
	})
	if found == nil {
		return nil
	}
	return &Error{
		SQLState: "0A000", Position: raw.Position(found.Location()),
		Message: "an inner join with a condition in " + verb + " ... " + clause +
			" requires protocol version 3",
		Hint: "List the tables with commas and move the join condition to WHERE: " + clause +
			" a, b WHERE a.id = b.id AND ...",
	}
}

// conditionalJoin returns the first inner join with a condition that is not inside another kind of
// FROM item.
func (r *Raw) conditionalJoin(list *ast.NodeList) *ast.JoinExpr {
	if list == nil {
		return nil
	}
	for todo := slices.Clone(list.Items); len(todo) > 0; todo = todo[1:] {
		switch n := todo[0].(type) {
		case *ast.ParenExpr:
			todo = append(todo, n.Expr)
		case *ast.JoinExpr:
			if n.Jointype != ast.JOIN_INNER || r.Clauses.Joins[n.Location()] != nil {
				continue
			}
			if n.IsNatural || n.UsingClause != nil && len(n.UsingClause.Items) > 0 ||
				!IsNil(n.Quals) && !isTrue(n.Quals) {
				return n
			}
			todo = append(todo, n.Larg, n.Rarg)
		}
	}
	return nil
}

func isTrue(n ast.Node) bool {
	c, ok := n.(*ast.A_Const)
	if !ok {
		return false
	}
	b, ok := c.Val.(*ast.Boolean)
	return ok && b.BoolVal
}
