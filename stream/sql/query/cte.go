package query

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/plan"
	"weir/stream/sql/scope"
)

// WithClause binds the CTEs of a WITH clause and adds them to the scope until leave is called.
func (b *Binder) WithClause(w *ast.WithClause) (leave func(), err error) {
	before := b.With
	leave = func() { b.With = before }
	if w == nil {
		return leave, nil
	}
	seen := map[string]bool{}
	var added []*scope.WithQuery
	for _, n := range w.Ctes.Items {
		c, ok := n.(*ast.CommonTableExpr)
		if !ok {
			continue
		}
		if seen[c.Ctename] {
			leave()
			return nil, b.Errorf(c.Location(), scope.StateDuplicateAlias,
				"WITH query name %q specified more than once", c.Ctename)
		}
		seen[c.Ctename] = true
		s := &scope.WithQuery{Outer: b.With, Name: c.Ctename, Pending: c, Enclosing: b.Outer}
		if !w.Recursive {
			if err := b.bindCTE(s); err != nil {
				leave()
				return nil, err
			}
		}
		added = append(added, s)
		b.With = s
	}
	if !w.Recursive {
		return leave, nil
	}
	for _, s := range added {
		s.Scope = b.With
	}
	for _, s := range added {
		if err := b.bindCTE(s); err != nil {
			leave()
			return nil, err
		}
	}
	return leave, nil
}

// bindCTE binds a CTE unless it is already bound.
func (b *Binder) bindCTE(s *scope.WithQuery) error {
	c := s.Pending
	if s.Node != nil || c == nil {
		return nil
	}
	q, ok := c.Ctequery.(*ast.SelectStmt)
	if !ok && b.BindDMLInWith == nil {
		return b.Unsupported(c.Location(), "statements that change data in WITH are", "")
	} else if !ok {
		return b.BindDMLInWith(c, s)
	}
	before := b.NumRelations
	var err error
	if s.Scope != nil {
		err = b.recursiveCTE(c, q, s)
	} else {
		err = b.plainCTE(c, q, s)
	}
	if s.NumRelations, s.Pending = b.NumRelations-before, nil; err == nil {
		s.Node = b.OnceIfVolatile(s.Node)
	}
	return err
}

// ReadWith binds a reference to a CTE.
func (b *Binder) ReadWith(c *scope.WithQuery, at int) (plan.Node, []string, error) {
	switch {
	case c.Binding != nil && c.Binding == b.Recursion:
		return b.readSelf(c, at)
	case c.Binding != nil && c.Pending != nil && !isSelect(c.Pending):
		return nil, nil, b.Errorf(at, scope.StateBadRecursion,
			"recursive query %q must not contain data-modifying statements", c.Name)
	case c.Binding != nil:
		return nil, nil, b.Errorf(at, scope.StateUnsupported,
			"mutual recursion between WITH items is not implemented")
	}
	if err := b.bindCTE(c); err != nil {
		return nil, nil, err
	}
	if c.NoReturning {
		return nil, nil, b.Errorf(at, scope.StateUnsupported,
			"WITH query %q does not have a RETURNING clause", c.Name)
	}
	if c.Referenced && b.Volatile(c.Node) {
		return nil, nil, b.Unsupported(at,
			"more than one reference to a correlated WITH query with volatile functions is",
			"Move the volatile functions to a top-level WITH query.")
	}
	b.PayPlan(c.Node)
	b.Rereads = b.Rereads || c.Referenced && b.HasVolatile && plan.Draws(c.Node)
	c.Referenced = true
	return c.Node, c.Cols, b.CountFrom(c.NumRelations, at)
}

func isSelect(c *ast.CommonTableExpr) bool {
	_, ok := c.Ctequery.(*ast.SelectStmt)
	return ok
}
