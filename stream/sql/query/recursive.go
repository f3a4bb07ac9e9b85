package query

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
)

// readSelf binds the reference of a recursive query to itself.
func (b *Binder) readSelf(c *scope.WithQuery, at int) (plan.Node, []string, error) {
	r := c.Binding
	reject := func(format string, args ...any) error {
		return b.Errorf(at, scope.StateBadRecursion, format, args...)
	}
	switch {
	case r.Context != scope.Anywhere:
		return nil, nil, reject("recursive reference to query %q must not appear within %s", c.Name,
			string(r.Context))
	case r.Self == nil:
		return nil, nil, reject("recursive query %q does not have the form non-recursive-term "+
			"UNION [ALL] recursive-term", c.Name)
	case r.Reads > 0:
		return nil, nil, reject("recursive reference to query %q must not appear more than once",
			c.Name)
	}
	r.Reads++
	return r.Self, c.Cols, nil
}

// recursiveCTE binds a CTE of WITH RECURSIVE, which may refer to itself.
func (b *Binder) recursiveCTE(
	c *ast.CommonTableExpr, q *ast.SelectStmt, entry *scope.WithQuery,
) error {
	if c.CycleClause != nil || c.SearchClause != nil {
		return b.Unsupported(c.Location(), "SEARCH and CYCLE in WITH RECURSIVE are",
			"Use UNION without ALL, which terminates on cycles.")
	}
	r := &scope.Recursion{Name: c.Ctename, Outer: b.Recursion}
	ctes, outer := b.With, b.Outer
	entry.Binding, b.Recursion, b.With, b.Outer = r, r, entry.Scope, entry.Enclosing
	defer func() {
		entry.Binding, b.Recursion, b.With, b.Outer = nil, r.Outer, ctes, outer
	}()
	if q.Op != ast.SETOP_UNION {
		return b.plainCTE(c, q, entry)
	}
	leave, err := b.WithClause(q.WithClause)
	if err != nil {
		return err
	}
	defer leave()
	return b.recursiveUnion(c, q, entry)
}

// plainCTE binds the query of a non-recursive CTE.
func (b *Binder) plainCTE(c *ast.CommonTableExpr, q *ast.SelectStmt, entry *scope.WithQuery) error {
	r, err := b.Subquery(q)
	if err != nil {
		return err
	}
	if entry.Node, err = b.projectColumns(r); err != nil {
		return err
	}
	entry.Cols, err = b.ColumnAliases(c.Ctename, r.names, c.Aliascolnames, c.Location())
	return err
}

// recursiveUnion binds the non-recursive and the recursive term. If the latter has no recursive
// reference, the result is an ordinary union.
func (b *Binder) recursiveUnion(
	c *ast.CommonTableExpr, q *ast.SelectStmt, entry *scope.WithQuery,
) error {
	r := entry.Binding
	leave := r.Enter(scope.InInit)
	left, err := b.Subquery(q.Larg)
	leave()
	if err != nil {
		return err
	}
	init, err := b.project(left)
	if err != nil {
		return err
	}
	names, err := b.ColumnAliases(c.Ctename, left.names, c.Aliascolnames, c.Location())
	if err != nil {
		return err
	}
	fields := append([]plan.Field(nil), init.Schema()...)
	for i := range fields {
		fields[i].Name, fields[i].Hidden = names[i], false
	}
	r.Self, entry.Cols = &plan.Self{Fields: fields}, names
	right, err := b.Subquery(q.Rarg)
	if err != nil {
		return err
	}
	if r.Reads == 0 {
		return b.plainUnion(q, left, right, entry)
	}
	if err := b.recursiveClauses(q); err != nil {
		return err
	}
	step, err := b.stepTerm(c.Ctename, init, right, q)
	if err != nil {
		return err
	}
	entry.Node = b.preservedRecursion(&plan.Recursive{Init: init, Step: step, Distinct: !q.All})
	return nil
}

// plainUnion binds a union in WITH RECURSIVE that has no recursive reference.
func (b *Binder) plainUnion(q *ast.SelectStmt, left, right *Rows, entry *scope.WithQuery) error {
	n, err := b.union([]*Rows{left, right}, q.Location())
	if err != nil {
		return err
	}
	if !q.All {
		n = b.DistinctRows(n)
	}
	o := &Ordering{Rows: relOf(n), visible: len(n.Schema()), Sort: plan.Sort{Limit: -1}}
	if err := b.sortNames(q, o); err != nil {
		return err
	}
	if err := b.limits(q, &o.Sort); err != nil {
		return err
	}
	out, err := b.applyLimit(o)
	if err != nil {
		return err
	}
	entry.Node, err = b.project(out)
	return err
}

// recursiveClauses rejects ORDER BY, LIMIT and OFFSET on a recursive union, as PostgreSQL does.
func (b *Binder) recursiveClauses(q *ast.SelectStmt) error {
	at := q.Location()
	switch {
	case scope.HasItems(q.SortClause):
		return b.Errorf(at, scope.StateUnsupported, "ORDER BY in a recursive query is not implemented")
	case !parse.IsNil(q.LimitOffset):
		return b.Errorf(at, scope.StateUnsupported, "OFFSET in a recursive query is not implemented")
	case !parse.IsNil(q.LimitCount):
		return b.Errorf(at, scope.StateUnsupported, "LIMIT in a recursive query is not implemented")
	}
	return nil
}

// stepTerm coerces the recursive term to the column types of the non-recursive term, and checks
// that it is linear.
func (b *Binder) stepTerm(
	name string, init plan.Node, right *Rows, q *ast.SelectStmt,
) (plan.Node, error) {
	fields := init.Schema()
	if len(right.Outs) != len(fields) {
		return nil, b.Errorf(q.Location(), scope.StateSyntax,
			"each UNION query must have the same number of columns")
	}
	p := &plan.Project{Input: right.In}
	for i, s := range right.Outs {
		at := q.Rarg.Location()
		es, t, err := b.Unify([]scope.Scalar{{Expr: scope.ColumnAt(i, fields[i].Type), At: at}, s}, at)
		if err != nil {
			return nil, err
		}
		if t != fields[i].Type {
			e := b.Errorf(at, scope.StateMismatch, "recursive query %q column %d has type %s in "+
				"non-recursive term but type %s overall", name, i+1, fields[i].Type, t)
			e.Hint = "Cast the output of the non-recursive term to the correct type."
			return nil, e
		}
		p.Exprs, p.Names = append(p.Exprs, es[1]), append(p.Names, fields[i].Name)
	}
	return p, b.checkLinear(p, q.All, q.Rarg.Location())
}

// checkLinear checks that the recursive term is linear and monotonic, so that each new row of the
// recursion can only add rows to it, independently of the others. The path down to the recursive
// reference must not contain aggregation, limits or set operations.
func (b *Binder) checkLinear(n plan.Node, all bool, at int) error {
	selves := 0
	plan.Walk(n, func(n plan.Node) {
		if _, ok := n.(*plan.Self); ok {
			selves++
		}
	})
	if selves > 1 {
		return b.Unsupported(at, "a subquery over the rows of the recursion itself is",
			"Rewrite the subquery as a join.")
	}
	if b.Volatile(n) {
		return b.Unsupported(at, "a volatile function in a recursive term is",
			"Call it on the result of the recursion.")
	}
	for {
		if _, ok := n.(*plan.Self); ok {
			return nil
		}
		i := 0
		for k, c := range n.Children() {
			if !plan.Closed(c) {
				i = k
			}
		}
		construct := ""
		switch n := n.(type) {
		case *plan.Filter, *plan.Project, *plan.Flatten, *plan.Window, *plan.Sort:
		case *plan.UnionAll:
			if all && b.Options.RowOrder {
				return b.Unsupported(at, "a branch of a recursive term that does not read the recursion is",
					"With UNION ALL its rows would be added in every round. Move it to the non-recursive term.")
			}
		case *plan.TemporalFilter:
			construct = "a condition on now()"
		case *plan.Join:
			if n.Kind != plan.InnerJoin && i > 0 || n.Kind == plan.FullJoin {
				construct = "an outer join"
			}
		case *plan.Aggregate:
			if construct = "DISTINCT"; len(n.Calls) > 0 {
				return b.Errorf(at, scope.StateBadRecursion,
					"aggregate functions are not allowed in a recursive query's recursive term")
			}
		case *plan.Over:
			construct = "a window function"
		case *plan.TopN:
			construct = "LIMIT"
		case *plan.SetOp:
			construct = "INTERSECT or EXCEPT"
		default:
			construct = "this operation"
		}
		if construct != "" {
			return b.Unsupported(at, construct+" in a recursive term is",
				"Apply it to the result of the recursion.")
		}
		n = n.Children()[i]
	}
}
