package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/plan"
	"weir/stream/sql/parse"
)

// readSelf binds the reference of a recursive query to itself.
func (b *binder) readSelf(c *withQuery, at int) (plan.Node, []string, error) {
	r := c.binding
	reject := func(format string, args ...any) error {
		return b.errorf(at, stateBadRecursion, format, args...)
	}
	switch {
	case r.context != anywhere:
		return nil, nil, reject("recursive reference to query %q must not appear within %s", c.name,
			string(r.context))
	case r.self == nil:
		return nil, nil, reject("recursive query %q does not have the form non-recursive-term "+
			"UNION [ALL] recursive-term", c.name)
	case r.reads > 0:
		return nil, nil, reject("recursive reference to query %q must not appear more than once",
			c.name)
	}
	r.reads++
	return r.self, c.cols, nil
}

// recursiveCTE binds a CTE of WITH RECURSIVE, which may refer to itself.
func (b *binder) recursiveCTE(
	c *ast.CommonTableExpr, q *ast.SelectStmt, entry *withQuery,
) error {
	if c.CycleClause != nil || c.SearchClause != nil {
		return b.unsupported(c.Location(), "SEARCH and CYCLE in WITH RECURSIVE are",
			"Use UNION without ALL, which terminates on cycles.")
	}
	r := &recursion{name: c.Ctename, outer: b.recursion}
	ctes, outer := b.with, b.outer
	entry.binding, b.recursion, b.with, b.outer = r, r, entry.scope, entry.enclosing
	defer func() {
		entry.binding, b.recursion, b.with, b.outer = nil, r.outer, ctes, outer
	}()
	if q.Op != ast.SETOP_UNION {
		return b.plainCTE(c, q, entry)
	}
	leave, err := b.withClause(q.WithClause)
	if err != nil {
		return err
	}
	defer leave()
	return b.recursiveUnion(c, q, entry)
}

// plainCTE binds the query of a non-recursive CTE.
func (b *binder) plainCTE(c *ast.CommonTableExpr, q *ast.SelectStmt, entry *withQuery) error {
	r, err := b.subquery(q)
	if err != nil {
		return err
	}
	if entry.node, err = b.projectColumns(r); err != nil {
		return err
	}
	entry.cols, err = b.columnAliases(c.Ctename, r.names, c.Aliascolnames, c.Location())
	return err
}

// recursiveUnion binds the non-recursive and the recursive term. If the latter has no recursive
// reference, the result is an ordinary union.
func (b *binder) recursiveUnion(
	c *ast.CommonTableExpr, q *ast.SelectStmt, entry *withQuery,
) error {
	r := entry.binding
	leave := r.enter(inInit)
	left, err := b.subquery(q.Larg)
	leave()
	if err != nil {
		return err
	}
	init, err := b.project(left)
	if err != nil {
		return err
	}
	names, err := b.columnAliases(c.Ctename, left.names, c.Aliascolnames, c.Location())
	if err != nil {
		return err
	}
	fields := append([]plan.Field(nil), init.Schema()...)
	for i := range fields {
		fields[i].Name, fields[i].Hidden = names[i], false
	}
	r.self, entry.cols = &plan.Self{Fields: fields}, names
	right, err := b.subquery(q.Rarg)
	if err != nil {
		return err
	}
	if r.reads == 0 {
		return b.plainUnion(q, left, right, entry)
	}
	if err := b.recursiveClauses(q); err != nil {
		return err
	}
	step, err := b.stepTerm(c.Ctename, init, right, q)
	if err != nil {
		return err
	}
	entry.node = b.preservedRecursion(&plan.Recursive{Init: init, Step: step, Distinct: !q.All})
	return nil
}

// plainUnion binds a union in WITH RECURSIVE that has no recursive reference.
func (b *binder) plainUnion(q *ast.SelectStmt, left, right *rows, entry *withQuery) error {
	n, err := b.union([]*rows{left, right}, q.Location())
	if err != nil {
		return err
	}
	if !q.All {
		n = b.distinctRows(n)
	}
	o := &ordering{rows: relOf(n), visible: len(n.Schema()), sort: plan.Sort{Limit: -1}}
	if err := b.sortNames(q, o); err != nil {
		return err
	}
	if err := b.limits(q, &o.sort); err != nil {
		return err
	}
	out, err := b.applyLimit(o)
	if err != nil {
		return err
	}
	entry.node, err = b.project(out)
	return err
}

// recursiveClauses rejects ORDER BY, LIMIT and OFFSET on a recursive union, as PostgreSQL does.
func (b *binder) recursiveClauses(q *ast.SelectStmt) error {
	at := q.Location()
	switch {
	case HasItems(q.SortClause):
		return b.errorf(at, stateUnsupported, "ORDER BY in a recursive query is not implemented")
	case !parse.IsNil(q.LimitOffset):
		return b.errorf(at, stateUnsupported, "OFFSET in a recursive query is not implemented")
	case !parse.IsNil(q.LimitCount):
		return b.errorf(at, stateUnsupported, "LIMIT in a recursive query is not implemented")
	}
	return nil
}

// stepTerm coerces the recursive term to the column types of the non-recursive term, and checks
// that it is linear.
func (b *binder) stepTerm(
	name string, init plan.Node, right *rows, q *ast.SelectStmt,
) (plan.Node, error) {
	fields := init.Schema()
	if len(right.outs) != len(fields) {
		return nil, b.errorf(q.Location(), stateSyntax,
			"each UNION query must have the same number of columns")
	}
	p := &plan.Project{Input: right.in}
	for i, s := range right.outs {
		at := q.Rarg.Location()
		es, t, err := b.unify([]scalar{{expr: ColumnAt(i, fields[i].Type), at: at}, s}, at)
		if err != nil {
			return nil, err
		}
		if t != fields[i].Type {
			e := b.errorf(at, stateMismatch, "recursive query %q column %d has type %s in "+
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
func (b *binder) checkLinear(n plan.Node, all bool, at int) error {
	selves := 0
	plan.Walk(n, func(n plan.Node) {
		if _, ok := n.(*plan.Self); ok {
			selves++
		}
	})
	if selves > 1 {
		return b.unsupported(at, "a subquery over the rows of the recursion itself is",
			"Rewrite the subquery as a join.")
	}
	if b.volatile(n) {
		return b.unsupported(at, "a volatile function in a recursive term is",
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
			if all && !b.rules.Has(legacy.RecursionDropsBranch) {
				return b.unsupported(at, "a branch of a recursive term that does not read the recursion is",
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
				return b.errorf(at, stateBadRecursion,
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
			return b.unsupported(at, construct+" in a recursive term is",
				"Apply it to the result of the recursion.")
		}
		n = n.Children()[i]
	}
}
