package query

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/plan"
	"weir/stream/sql/scope"
)

// WithClause puts the queries of a WITH clause in scope. leave takes them out again.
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
		s := &scope.WithQuery{Outer: b.With, Name: c.Ctename, Pending: c, Around: b.Outer}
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

// bindCTE binds a WITH query, unless that is done.
func (b *Binder) bindCTE(s *scope.WithQuery) error {
	c := s.Pending
	if s.Node != nil || c == nil {
		return nil
	}
	q, ok := c.Ctequery.(*ast.SelectStmt)
	if !ok && b.Change == nil {
		return b.Unsupported(c.Location(), "statements that change data in WITH are", "")
	} else if !ok {
		return b.Change(c, s)
	}
	before := b.Reads
	var err error
	if s.Scope != nil {
		err = b.recursiveCTE(c, q, s)
	} else {
		err = b.plainCTE(c, q, s)
	}
	if s.From, s.Pending = b.Reads-before, nil; err == nil {
		s.Node = b.Stable(s.Node)
	}
	return err
}

// ReadWith is a WITH query where it is named.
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
	if c.Mute {
		return nil, nil, b.Errorf(at, scope.StateUnsupported,
			"WITH query %q does not have a RETURNING clause", c.Name)
	}
	if c.Read && b.Volatile(c.Node) {
		return nil, nil, b.Unsupported(at,
			"reading a WITH query twice that has volatile functions and reads the row around it is",
			"Move the volatile functions to a WITH query of the statement itself.")
	}
	b.PayPlan(c.Node)
	b.Rereads = b.Rereads || c.Read && b.Draws && plan.Draws(c.Node)
	c.Read = true
	return c.Node, c.Cols, b.CountFrom(c.From, at)
}

func isSelect(c *ast.CommonTableExpr) bool {
	_, ok := c.Ctequery.(*ast.SelectStmt)
	return ok
}
