package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/plan"
)

// withClause binds the CTEs of a WITH clause and adds them to the scope until leave is called.
func (b *binder) withClause(w *ast.WithClause) (leave func(), err error) {
	before := b.with
	leave = func() { b.with = before }
	if w == nil {
		return leave, nil
	}
	seen := map[string]bool{}
	var added []*withQuery
	for _, n := range w.Ctes.Items {
		c, ok := n.(*ast.CommonTableExpr)
		if !ok {
			continue
		}
		if seen[c.Ctename] {
			leave()
			return nil, b.errorf(c.Location(), stateDuplicateAlias,
				"WITH query name %q specified more than once", c.Ctename)
		}
		seen[c.Ctename] = true
		s := &withQuery{outer: b.with, name: c.Ctename, pending: c, enclosing: b.outer}
		if !w.Recursive {
			if err := b.bindCTE(s); err != nil {
				leave()
				return nil, err
			}
		}
		added = append(added, s)
		b.with = s
	}
	if !w.Recursive {
		return leave, nil
	}
	for _, s := range added {
		s.scope = b.with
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
func (b *binder) bindCTE(s *withQuery) error {
	c := s.pending
	if s.node != nil || c == nil {
		return nil
	}
	q, ok := c.Ctequery.(*ast.SelectStmt)
	if !ok && b.inBody {
		return b.unsupported(c.Location(), "statements that change data in WITH are",
			"Run them one after another in a transaction.")
	} else if !ok {
		return b.modifyingCTE(c, s)
	}
	before := b.numRelations
	var err error
	if s.scope != nil {
		err = b.recursiveCTE(c, q, s)
	} else {
		err = b.plainCTE(c, q, s)
	}
	if s.numRelations, s.pending = b.numRelations-before, nil; err == nil {
		s.node = b.onceIfVolatile(s.node)
		b.noteWith(s.node)
	}
	return err
}

// readWith binds a reference to a CTE.
func (b *binder) readWith(c *withQuery, at int) (plan.Node, []string, error) {
	switch {
	case c.binding != nil && c.binding == b.recursion:
		return b.readSelf(c, at)
	case c.binding != nil && c.pending != nil && !isSelect(c.pending):
		return nil, nil, b.errorf(at, stateBadRecursion,
			"recursive query %q must not contain data-modifying statements", c.name)
	case c.binding != nil:
		return nil, nil, b.errorf(at, stateUnsupported,
			"mutual recursion between WITH items is not implemented")
	}
	if err := b.bindCTE(c); err != nil {
		return nil, nil, err
	}
	if c.noReturning {
		return nil, nil, b.errorf(at, stateUnsupported,
			"WITH query %q does not have a RETURNING clause", c.name)
	}
	if c.referenced && b.volatile(c.node) {
		return nil, nil, b.unsupported(at,
			"more than one reference to a correlated WITH query with volatile functions is",
			"Move the volatile functions to a top-level WITH query.")
	}
	b.PayPlan(c.node)
	c.referenced = true
	return c.node, c.cols, b.countFrom(c.numRelations, at)
}

func isSelect(c *ast.CommonTableExpr) bool {
	_, ok := c.Ctequery.(*ast.SelectStmt)
	return ok
}
