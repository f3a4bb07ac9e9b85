package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// subLink binds a subquery in an expression. Its result is an expr.Outer until the input of the
// enclosing query is planned and linker joins the subquery to it.
func (b *binder) subLink(e *ast.SubLink, c *exprContext) (scalar, error) {
	defer b.enterSubquery(c)()
	at := e.Location()
	if e.SubLinkType == ast.ARRAY_SUBLINK {
		q, err := b.subqueryIn(e, c)
		if err != nil {
			return scalar{}, err
		}
		return b.arrayQuery(q, at, c)
	}
	if exists, ok := b.probeFunction(e, c); ok {
		return scalar{expr: boolConst(exists), at: at}, nil
	}
	n, err := b.subqueryNode(e, c)
	if err != nil {
		return scalar{}, err
	}
	switch e.SubLinkType {
	case ast.EXISTS_SUBLINK:
		return scalar{expr: b.exists(withoutUnusedCalls(n), at), at: at}, nil
	case ast.EXPR_SUBLINK:
		if err := b.checkWidth(n, 1, at); err != nil {
			return scalar{}, err
		}
		t := n.Schema()[0].Type
		return scalar{
			expr: b.newOuterRef(outerRef{at: at, sub: &subquery{node: n, typ: t}}, t), at: at,
		}, nil
	case ast.ANY_SUBLINK, ast.ALL_SUBLINK:
		return b.quantified(e, n, c)
	}
	return scalar{}, b.unsupported(at, "this kind of subquery is",
		"Use a scalar subquery, EXISTS, IN, ANY, ALL or ARRAY with a SELECT.")
}

// withoutUnusedCalls removes the calls that would be evaluated although EXISTS, as in PostgreSQL,
// ignores its select list.
func withoutUnusedCalls(n plan.Node) plan.Node {
	p, ok := n.(*plan.Project)
	if !ok || !slices.ContainsFunc(p.Exprs, expr.MustEvaluate) {
		return n
	}
	list := slices.Clone(p.Exprs)
	for i, e := range list {
		if expr.MustEvaluate(e) {
			list[i] = expr.Const{T: e.Type()}
		}
	}
	return p.WithScalars(list)
}

// subqueryIn checks that the context allows a subquery, and returns the subquery's syntax tree.
func (b *binder) subqueryIn(e *ast.SubLink, c *exprContext) (*ast.SelectStmt, error) {
	at := e.Location()
	if c.scope.space == nil {
		return nil, b.errorf(at, stateUnsupported, "cannot use subquery in %s", c.clause)
	}
	if err := b.countSubquery(at); err != nil {
		return nil, err
	}
	c.scope.space.subqueries++
	q, ok := e.Subselect.(*ast.SelectStmt)
	if !ok {
		return nil, b.unsupported(at, "this kind of subquery is",
			"Use a scalar subquery, EXISTS, IN, ANY, ALL or ARRAY with a SELECT.")
	}
	return q, nil
}

// subqueryNode binds a subquery to a plan.
func (b *binder) subqueryNode(e *ast.SubLink, c *exprContext) (plan.Node, error) {
	q, err := b.subqueryIn(e, c)
	if err != nil {
		return nil, err
	}
	return b.inner(q, c.scope)
}

// inner binds a subquery whose enclosing scope is sc.
func (b *binder) inner(q *ast.SelectStmt, sc *scope) (plan.Node, error) {
	defer b.recursion.enter(inSubquery)()
	outer := b.outer
	b.outer = sc
	defer func() { b.outer = outer }()
	r, err := b.subquery(q)
	if err != nil {
		return nil, err
	}
	n, err := b.projectColumns(r)
	if err != nil {
		return nil, err
	}
	return b.onceIfVolatile(n), nil
}

// checkWidth checks that a subquery returns want columns.
func (b *binder) checkWidth(n plan.Node, want, at int) error {
	have := len(n.Schema())
	switch {
	case have == want:
		return nil
	case want == 1:
		return b.errorf(at, stateSyntax, "subquery must return only one column")
	case have < want:
		return b.errorf(at, stateSyntax, "subquery has too few columns")
	}
	return b.errorf(at, stateSyntax, "subquery has too many columns")
}

// exists returns the expression EXISTS (n).
func (b *binder) exists(n plan.Node, at int) expr.Expr {
	return b.newOuterRef(outerRef{
		at: at, sub: &subquery{exists: true, node: n, typ: boolType},
	}, boolType)
}

// arrayQuery binds ARRAY(SELECT ...), which collects the values in the order of the query. The
// array is empty if there are no rows.
func (b *binder) arrayQuery(
	q *ast.SelectStmt, at int, c *exprContext,
) (scalar, error) {
	outer := b.outer
	b.outer = c.scope
	leave := b.recursion.enter(inSubquery)
	n, keys, err := b.arrayInput(q)
	leave()
	b.outer = outer
	if err != nil {
		return scalar{}, err
	}
	if err := b.checkWidth(visibleOnly(n), 1, at); err != nil {
		return scalar{}, err
	}
	t := n.Schema()[0].Type
	if t.Kind == value.Array && b.rules.Has(legacy.ArraysHaveOneDimension) {
		return scalar{}, b.unsupported(at, "an array of arrays is", "Use jsonb_agg.")
	}
	if t.Kind == value.Record && !b.rules.Supports(feature.UserTypes) {
		return scalar{}, b.unsupported(at, "an array of rows is", "Use jsonb_agg.")
	}
	out := value.ArrayOf(t)
	if t.Kind == value.Array { // the result has one more dimension
		out, t = t, t.ElemType()
	}
	empty := expr.Const{D: value.NewArray(t, nil), T: out}
	call := plan.Call(plan.ArrayAgg, 0, out)
	call.OrderBy = keys
	agg := &plan.Aggregate{Input: n, Calls: []plan.AggCall{call}, Names: []string{arrayColumn}}
	node := &plan.Project{
		Input: agg, Names: []string{arrayColumn},
		Exprs: []expr.Expr{&expr.Coalesce{Args: []expr.Expr{ColumnAt(0, out), empty}, T: out}},
	}
	return scalar{
		expr: b.newOuterRef(outerRef{at: at, sub: &subquery{node: node, typ: out}}, out),
		at:   at,
	}, nil
}

// quantified binds x IN (SELECT ...), x op ANY (SELECT ...) and x op ALL (SELECT ...), where x may
// be a row.
func (b *binder) quantified(
	e *ast.SubLink, n plan.Node, c *exprContext,
) (scalar, error) {
	at := e.Location()
	op := "="
	if e.OperName != nil {
		op = LastPart(e.OperName)
	}
	operands, err := b.leftOperands(e.Testexpr, c)
	if err != nil {
		return scalar{}, err
	}
	if err := b.checkWidth(n, len(operands), at); err != nil {
		return scalar{}, err
	}
	for range 2 { // the decisive and the unknown case are separate subqueries
		if err := b.countCopy(n); err != nil {
			return scalar{}, b.positioned(at, err)
		}
	}
	all := e.SubLinkType == ast.ALL_SUBLINK
	// NOT (x op ALL q) is equivalent to x (not op) ANY q. The rewrite pays off only for <> ALL, which
	// is NOT IN.
	negate := all && op == "<>"
	if negate {
		op, all = "=", false
	}
	conds, values, err := b.comparison(op, operands, n, c, at)
	if err != nil {
		return scalar{}, err
	}
	out := b.anyOf(n, conds, values, len(operands) == 1 && op == "=", at)
	if all {
		out = b.allOf(n, conds, at)
	}
	if negate {
		out = Test("not", out)
	}
	return scalar{expr: out, at: at}, nil
}

// leftOperands binds the left side of a quantified comparison, which is a single value or the
// fields of a row.
func (b *binder) leftOperands(n ast.Node, c *exprContext) ([]scalar, error) {
	if p, ok := n.(*ast.ParenExpr); ok {
		return b.leftOperands(p.Expr, c)
	}
	if r, ok := n.(*ast.RowExpr); ok {
		return b.rowFields(r, c)
	}
	s, err := b.bindExpr(n, c)
	return []scalar{s}, err
}

// comparison builds the condition that compares the left operands with the columns of subquery n.
// The condition is evaluated inside the subquery, so the operands become outer references, which
// are returned as values.
func (b *binder) comparison(
	op string, operands []scalar, n plan.Node, c *exprContext, at int,
) (cond expr.Expr, values []expr.Expr, err error) {
	cols := make([]scalar, len(operands))
	outer := make([]scalar, len(operands))
	fields := n.Schema()
	for i, t := range operands {
		if !b.rules.Has(legacy.InSubqueryLeavesUntyped) {
			if t, err = b.coerceOperand(t, fields[i].Type); err != nil {
				return nil, nil, err
			}
		}
		cols[i] = scalar{expr: ColumnAt(i, fields[i].Type), at: at}
		if !t.untyped() && !expr.IsConst(t.expr) {
			e := t.expr
			if _, known := e.(expr.Outer); !known || b.outerRefs[e.(expr.Outer).ID].sub != nil {
				e = b.newOuterRef(outerRef{space: c.scope.space, expr: t.expr, at: t.at}, t.typ())
			}
			t = scalar{expr: e, at: t.at, varchar: t.varchar && !b.rules.Has(legacy.VarcharBecomesText)}
		}
		values, outer[i] = append(values, t.expr), t
	}
	var s scalar
	if len(operands) == 1 {
		s, err = b.apply(at, op, outer[0], cols[0])
	} else if err = b.sameWidth(outer, cols, at); err == nil {
		s, err = b.rowCompare(op, outer, cols, at)
	}
	if err != nil {
		return nil, nil, err
	}
	if s.typ().Kind != value.Bool {
		return nil, nil, b.errorf(at, stateMismatch, "operator ANY must yield boolean")
	}
	return s.expr, values, nil
}

// anyOf returns an expression that is true if cond is true for some row of n, otherwise unknown if
// cond is unknown for some row, and otherwise false.
func (b *binder) anyOf(
	n plan.Node, cond expr.Expr, values []expr.Expr, single bool, at int,
) expr.Expr {
	hit := b.exists(Filtered(n, Conjuncts(cond)), at)
	var unknown expr.Expr
	if single { // unknown only if either side is NULL, so no pairs of rows are compared
		t := n.Schema()[0].Type
		nulls := b.exists(Filtered(n, []expr.Expr{isNull(ColumnAt(0, t))}), at)
		x := values[0]
		unknown = anyOf([]expr.Expr{
			nulls, allOf([]expr.Expr{isNull(x), b.exists(n, at)}),
		})
		if d, ok := b.constantOf(x); ok && !d.IsNull() {
			unknown = nulls
		}
	} else {
		unknown = b.exists(Filtered(n, []expr.Expr{Test("is_unknown", cond)}), at)
	}
	full := threeValued(hit, true, unknown)
	id := hit.(expr.Outer).ID
	sub := *b.outerRefs[id].sub
	sub.full = full
	return b.newOuterRef(outerRef{at: at, sub: &sub}, boolType)
}

// allOf returns an expression that is false if cond is false for some row of n, otherwise unknown
// if cond is unknown for some row, and otherwise true.
func (b *binder) allOf(n plan.Node, cond expr.Expr, at int) expr.Expr {
	miss := b.exists(Filtered(n, []expr.Expr{Test("is_false", cond)}), at)
	unknown := b.exists(Filtered(n, []expr.Expr{Test("is_unknown", cond)}), at)
	return threeValued(miss, false, unknown)
}

// threeValued returns CASE WHEN decided THEN value WHEN unknown THEN NULL ELSE NOT value END.
func threeValued(decided expr.Expr, value bool, unknown expr.Expr) expr.Expr {
	return &expr.Case{
		Whens: []expr.Expr{decided, unknown},
		Thens: []expr.Expr{boolConst(value), expr.Const{T: boolType}},
		Else:  boolConst(!value), T: boolType,
	}
}

// joinSubqueries decorrelates the subqueries of a block and joins them into its plan. Those in
// GROUP BY and in aggregate arguments are joined below the aggregation, and all others above it.
func (b *binder) joinSubqueries(blk *block, r *rows) (*rows, error) {
	if blk.scope.space == nil || blk.scope.space.subqueries == 0 {
		return r, nil
	}
	n, grouped, err := b.joinSubqueriesIn(blk, r.in)
	if err != nil {
		return nil, err
	}
	l := b.blockLinker(blk, n, grouped)
	out := &rows{names: r.names}
	for _, s := range r.outs {
		e, err := l.expr(s.expr)
		if err != nil {
			return nil, err
		}
		out.outs = append(out.outs, scalar{expr: e, param: s.param, at: s.at, varchar: s.varchar})
	}
	out.in = l.node
	return out, nil
}

// blockLinker returns a Linker that joins subqueries to node n of a block. If n is above the
// aggregation (grouped), their outer references must be grouping expressions or aggregates.
func (b *binder) blockLinker(blk *block, n plan.Node, grouped bool) *linker {
	return b.linker(n, blk.scope.space, func(e expr.Expr) (expr.Expr, error) {
		if !grouped {
			return e, nil
		}
		return b.overGroups(blk, e)
	})
}

// joinSubqueriesIn joins the subqueries in n and in the nodes of the block below it. grouped
// reports whether the result includes the block's aggregation.
func (b *binder) joinSubqueriesIn(
	blk *block, n plan.Node,
) (out plan.Node, grouped bool, err error) {
	if u, ok := n.(*plan.UnionAll); ok && blk.sets != nil && n != blk.in {
		out, err = b.joinSubqueriesInSets(blk, u)
		return out, true, err
	}
	if blk.fillsGaps() && n == blk.scope.gaps.node {
		return n, true, nil
	}
	if n == blk.in || len(n.Children()) != 1 {
		return n, false, nil
	}
	in, grouped, err := b.joinSubqueriesIn(blk, n.Children()[0])
	if err != nil {
		return nil, false, err
	}
	if in != n.Children()[0] {
		n = n.With([]plan.Node{in})
	}
	has := false
	for _, e := range n.Scalars() {
		has = has || b.hasSubquery(e)
	}
	if !has {
		_, groups := n.(*plan.Aggregate)
		return n, grouped || groups, nil
	}
	l := b.blockLinker(blk, in, grouped)
	switch n := n.(type) {
	case *plan.Filter:
		err = l.filter(Conjuncts(n.Pred))
		return projectFirst(l.node, len(n.Schema())), grouped, err
	default:
		es := make([]expr.Expr, len(n.Scalars()))
		for i, e := range n.Scalars() {
			if es[i], err = l.expr(e); err != nil {
				return nil, false, err
			}
		}
		return n.With([]plan.Node{l.node}).WithScalars(es), grouped, nil
	}
}

// joinSubqueriesInSets joins the subqueries below grouping sets. They are in the projection that
// all the aggregations read.
func (b *binder) joinSubqueriesInSets(blk *block, n *plan.UnionAll) (plan.Node, error) {
	out := &plan.UnionAll{}
	for _, p := range n.Inputs {
		b.PayPlan(p)
		a := p.Children()[0]
		in, _, err := b.joinSubqueriesIn(blk, a.Children()[0])
		if err != nil {
			return nil, err
		}
		out.Inputs = append(out.Inputs, p.With([]plan.Node{a.With([]plan.Node{in})}))
	}
	return out, nil
}

// joinSubqueriesInRow joins the subqueries in a row of VALUES to a single row without columns.
func (b *binder) joinSubqueriesInRow(
	row []expr.Expr, s *space,
) (plan.Node, []expr.Expr, error) {
	if b.rules.Has(legacy.SubqueryLeftOfInFails) {
		s = &space{}
	}
	l := b.linker(oneRow(), s, func(e expr.Expr) (expr.Expr, error) { return e, nil })
	out := make([]expr.Expr, len(row))
	for i, e := range row {
		var err error
		if out[i], err = l.expr(e); err != nil {
			return nil, nil, err
		}
	}
	return l.node, out, nil
}

// arrayColumn names the result of ARRAY(SELECT ...), and the aggregate that computes it.
const arrayColumn = "array"
