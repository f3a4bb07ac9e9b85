package query

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
	"weir/stream/sql/unnest"
	"weir/stream/value"
)

// SubLink binds a subquery in an expression. Its result is an expr.Outer until the input of the
// enclosing query is planned and unnest.Linker joins the subquery to it.
func (b *Binder) SubLink(e *ast.SubLink, c *expression.Context) (scope.Scalar, error) {
	defer b.EnterSubquery(c)()
	at := e.Location()
	if e.SubLinkType == ast.ARRAY_SUBLINK {
		q, err := b.subqueryIn(e, c)
		if err != nil {
			return scope.Scalar{}, err
		}
		return b.arrayQuery(q, at, c)
	}
	n, err := b.subqueryNode(e, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	switch e.SubLinkType {
	case ast.EXISTS_SUBLINK:
		return scope.Scalar{Expr: b.exists(n, at), At: at}, nil
	case ast.EXPR_SUBLINK:
		if err := b.checkWidth(n, 1, at); err != nil {
			return scope.Scalar{}, err
		}
		t := n.Schema()[0].Type
		return scope.Scalar{
			Expr: b.NewOuterRef(scope.OuterRef{At: at, Sub: &scope.Subquery{Node: n, Type: t}}, t), At: at,
		}, nil
	case ast.ANY_SUBLINK, ast.ALL_SUBLINK:
		return b.quantified(e, n, c)
	}
	return scope.Scalar{}, b.Unsupported(at, "this kind of subquery is", "")
}

// subqueryIn checks that the context allows a subquery, and returns the subquery's syntax tree.
func (b *Binder) subqueryIn(e *ast.SubLink, c *expression.Context) (*ast.SelectStmt, error) {
	at := e.Location()
	if c.Scope.Space == nil {
		return nil, b.Errorf(at, scope.StateUnsupported, "cannot use subquery in %s", c.Clause)
	}
	if err := b.CountSubquery(at); err != nil {
		return nil, err
	}
	c.Scope.Space.Subqueries++
	q, ok := e.Subselect.(*ast.SelectStmt)
	if !ok {
		return nil, b.Unsupported(at, "this kind of subquery is", "")
	}
	return q, nil
}

// subqueryNode binds a subquery to a plan.
func (b *Binder) subqueryNode(e *ast.SubLink, c *expression.Context) (plan.Node, error) {
	q, err := b.subqueryIn(e, c)
	if err != nil {
		return nil, err
	}
	return b.Inner(q, c.Scope)
}

// Inner binds a subquery whose enclosing scope is sc.
func (b *Binder) Inner(q *ast.SelectStmt, sc *scope.Scope) (plan.Node, error) {
	defer b.Recursion.Enter(scope.InSubquery)()
	outer := b.Outer
	b.Outer = sc
	defer func() { b.Outer = outer }()
	r, err := b.Subquery(q)
	if err != nil {
		return nil, err
	}
	n, err := b.projectColumns(r)
	if err != nil {
		return nil, err
	}
	return b.OnceIfVolatile(n), nil
}

// checkWidth checks that a subquery returns want columns.
func (b *Binder) checkWidth(n plan.Node, want, at int) error {
	have := len(n.Schema())
	switch {
	case have == want:
		return nil
	case want == 1:
		return b.Errorf(at, scope.StateSyntax, "subquery must return only one column")
	case have < want:
		return b.Errorf(at, scope.StateSyntax, "subquery has too few columns")
	}
	return b.Errorf(at, scope.StateSyntax, "subquery has too many columns")
}

// exists returns the expression EXISTS (n).
func (b *Binder) exists(n plan.Node, at int) expr.Expr {
	return b.NewOuterRef(scope.OuterRef{
		At: at, Sub: &scope.Subquery{Exists: true, Node: n, Type: scope.BoolType},
	}, scope.BoolType)
}

// arrayQuery binds ARRAY(SELECT ...), which collects the values in the order of the query. The
// array is empty if there are no rows.
func (b *Binder) arrayQuery(
	q *ast.SelectStmt, at int, c *expression.Context,
) (scope.Scalar, error) {
	outer := b.Outer
	b.Outer = c.Scope
	leave := b.Recursion.Enter(scope.InSubquery)
	n, keys, err := b.arrayInput(q)
	leave()
	b.Outer = outer
	if err != nil {
		return scope.Scalar{}, err
	}
	if err := b.checkWidth(scope.VisibleOnly(n), 1, at); err != nil {
		return scope.Scalar{}, err
	}
	t := n.Schema()[0].Type
	if t.Kind == value.Array && b.Options.Former {
		return scope.Scalar{}, b.Unsupported(at, "an array of arrays is", "")
	}
	if t.Kind == value.Record {
		return scope.Scalar{}, b.Unsupported(at, "an array of rows is", "Use jsonb_agg.")
	}
	out := value.ArrayOf(t)
	if t.Kind == value.Array { // the result has one more dimension
		out, t = t, t.ElemType()
	}
	empty := expr.Const{D: value.NewArray(t, nil), T: out}
	call := plan.Call(plan.ArrayAgg, 0, out)
	call.OrderBy = keys
	agg := &plan.Aggregate{Input: n, Calls: []plan.AggCall{call}, Names: []string{"array"}}
	node := &plan.Project{
		Input: agg, Names: []string{"array"},
		Exprs: []expr.Expr{&expr.Coalesce{Args: []expr.Expr{scope.ColumnAt(0, out), empty}, T: out}},
	}
	return scope.Scalar{
		Expr: b.NewOuterRef(scope.OuterRef{At: at, Sub: &scope.Subquery{Node: node, Type: out}}, out),
		At:   at,
	}, nil
}

// quantified binds x IN (SELECT ...), x op ANY (SELECT ...) and x op ALL (SELECT ...), where x may
// be a row.
func (b *Binder) quantified(
	e *ast.SubLink, n plan.Node, c *expression.Context,
) (scope.Scalar, error) {
	at := e.Location()
	op := "="
	if e.OperName != nil {
		op = scope.LastPart(e.OperName)
	}
	operands, err := b.leftOperands(e.Testexpr, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	if err := b.checkWidth(n, len(operands), at); err != nil {
		return scope.Scalar{}, err
	}
	for range 2 { // the decisive and the unknown case are separate subqueries
		if err := b.CountCopy(n); err != nil {
			return scope.Scalar{}, b.At(at, err)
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
		return scope.Scalar{}, err
	}
	out := b.anyOf(n, conds, values, len(operands) == 1 && op == "=", at)
	if all {
		out = b.allOf(n, conds, at)
	}
	if negate {
		out = scope.Test("not", out)
	}
	return scope.Scalar{Expr: out, At: at}, nil
}

// leftOperands binds the left side of a quantified comparison, which is a single value or the
// fields of a row.
func (b *Binder) leftOperands(n ast.Node, c *expression.Context) ([]scope.Scalar, error) {
	if p, ok := n.(*ast.ParenExpr); ok {
		return b.leftOperands(p.Expr, c)
	}
	if r, ok := n.(*ast.RowExpr); ok {
		return b.RowFields(r, c)
	}
	s, err := b.Expr(n, c)
	return []scope.Scalar{s}, err
}

// comparison builds the condition that compares the left operands with the columns of subquery n.
// The condition is evaluated inside the subquery, so the operands become outer references, which
// are returned as values.
func (b *Binder) comparison(
	op string, operands []scope.Scalar, n plan.Node, c *expression.Context, at int,
) (cond expr.Expr, values []expr.Expr, err error) {
	cols := make([]scope.Scalar, len(operands))
	outer := make([]scope.Scalar, len(operands))
	fields := n.Schema()
	for i, t := range operands {
		if !b.Options.Former {
			if t, err = b.CoerceOperand(t, fields[i].Type); err != nil {
				return nil, nil, err
			}
		}
		cols[i] = scope.Scalar{Expr: scope.ColumnAt(i, fields[i].Type), At: at}
		if !t.Untyped() && !expr.IsConst(t.Expr) {
			e := t.Expr
			if _, known := e.(expr.Outer); !known || b.OuterRefs[e.(expr.Outer).ID].Sub != nil {
				e = b.NewOuterRef(scope.OuterRef{Space: c.Scope.Space, Expr: t.Expr, At: t.At}, t.Type())
			}
			t = scope.Scalar{Expr: e, At: t.At, Varchar: t.Varchar && b.Options.ExactValues}
		}
		values, outer[i] = append(values, t.Expr), t
	}
	var s scope.Scalar
	if len(operands) == 1 {
		s, err = b.Apply(at, op, outer[0], cols[0])
	} else if err = b.SameWidth(outer, cols, at); err == nil {
		s, err = b.RowCompare(op, outer, cols, at)
	}
	if err != nil {
		return nil, nil, err
	}
	if s.Type().Kind != value.Bool {
		return nil, nil, b.Errorf(at, scope.StateMismatch, "operator ANY must yield boolean")
	}
	return s.Expr, values, nil
}

// anyOf returns an expression that is true if cond is true for some row of n, otherwise unknown if
// cond is unknown for some row, and otherwise false.
func (b *Binder) anyOf(
	n plan.Node, cond expr.Expr, values []expr.Expr, single bool, at int,
) expr.Expr {
	hit := b.exists(scope.Filtered(n, scope.Conjuncts(cond)), at)
	var unknown expr.Expr
	if single { // unknown only if either side is NULL, so no pairs of rows are compared
		t := n.Schema()[0].Type
		nulls := b.exists(scope.Filtered(n, []expr.Expr{scope.IsNull(scope.ColumnAt(0, t))}), at)
		x := values[0]
		unknown = scope.AnyOf([]expr.Expr{
			nulls, scope.AllOf([]expr.Expr{scope.IsNull(x), b.exists(n, at)}),
		})
		if d, ok := b.ConstantOf(x); ok && !d.IsNull() {
			unknown = nulls
		}
	} else {
		unknown = b.exists(scope.Filtered(n, []expr.Expr{scope.Test("is_unknown", cond)}), at)
	}
	full := threeValued(hit, true, unknown)
	id := hit.(expr.Outer).ID
	sub := *b.OuterRefs[id].Sub
	sub.Full = full
	return b.NewOuterRef(scope.OuterRef{At: at, Sub: &sub}, scope.BoolType)
}

// allOf returns an expression that is false if cond is false for some row of n, otherwise unknown
// if cond is unknown for some row, and otherwise true.
func (b *Binder) allOf(n plan.Node, cond expr.Expr, at int) expr.Expr {
	miss := b.exists(scope.Filtered(n, []expr.Expr{scope.Test("is_false", cond)}), at)
	unknown := b.exists(scope.Filtered(n, []expr.Expr{scope.Test("is_unknown", cond)}), at)
	return threeValued(miss, false, unknown)
}

// threeValued returns CASE WHEN decided THEN value WHEN unknown THEN NULL ELSE NOT value END.
func threeValued(decided expr.Expr, value bool, unknown expr.Expr) expr.Expr {
	return &expr.Case{
		Whens: []expr.Expr{decided, unknown},
		Thens: []expr.Expr{scope.Bool(value), expr.Const{T: scope.BoolType}},
		Else:  scope.Bool(!value), T: scope.BoolType,
	}
}

// joinSubqueries decorrelates the subqueries of a block and joins them into its plan. Those in
// GROUP BY and in aggregate arguments are joined below the aggregation, and all others above it.
func (b *Binder) joinSubqueries(blk *Block, r *Rows) (*Rows, error) {
	if blk.Scope.Space == nil || blk.Scope.Space.Subqueries == 0 {
		return r, nil
	}
	n, grouped, err := b.joinSubqueriesIn(blk, r.In)
	if err != nil {
		return nil, err
	}
	l := b.blockLinker(blk, n, grouped)
	out := &Rows{names: r.names}
	for _, s := range r.Outs {
		e, err := l.Expr(s.Expr)
		if err != nil {
			return nil, err
		}
		out.Outs = append(out.Outs, scope.Scalar{Expr: e, Param: s.Param, At: s.At, Varchar: s.Varchar})
	}
	out.In = l.Node
	return out, nil
}

// blockLinker returns a Linker that joins subqueries to node n of a block. If n is above the
// aggregation (grouped), their outer references must be grouping expressions or aggregates.
func (b *Binder) blockLinker(blk *Block, n plan.Node, grouped bool) *unnest.Linker {
	return b.Linker(n, blk.Scope.Space, func(e expr.Expr) (expr.Expr, error) {
		if !grouped {
			return e, nil
		}
		return b.overGroups(blk, e)
	})
}

// joinSubqueriesIn joins the subqueries in n and in the nodes of the block below it. grouped
// reports whether the result includes the block's aggregation.
func (b *Binder) joinSubqueriesIn(
	blk *Block, n plan.Node,
) (out plan.Node, grouped bool, err error) {
	if u, ok := n.(*plan.UnionAll); ok && blk.sets != nil && n != blk.in {
		out, err = b.joinSubqueriesInSets(blk, u)
		return out, true, err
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
		has = has || b.HasSubquery(e)
	}
	if !has {
		_, groups := n.(*plan.Aggregate)
		return n, grouped || groups, nil
	}
	l := b.blockLinker(blk, in, grouped)
	switch n := n.(type) {
	case *plan.Filter:
		err = l.Filter(scope.Conjuncts(n.Pred))
		return scope.ProjectFirst(l.Node, len(n.Schema())), grouped, err
	default:
		es := make([]expr.Expr, len(n.Scalars()))
		for i, e := range n.Scalars() {
			if es[i], err = l.Expr(e); err != nil {
				return nil, false, err
			}
		}
		return n.With([]plan.Node{l.Node}).WithScalars(es), grouped, nil
	}
}

// joinSubqueriesInSets joins the subqueries below grouping sets. They are in the projection that
// all the aggregations read.
func (b *Binder) joinSubqueriesInSets(blk *Block, n *plan.UnionAll) (plan.Node, error) {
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
func (b *Binder) joinSubqueriesInRow(
	row []expr.Expr, s *scope.Space,
) (plan.Node, []expr.Expr, error) {
	if !b.Options.StrictStatements {
		// earlier versions cannot plan a subquery on the left of IN or ANY
		s = &scope.Space{}
	}
	l := b.Linker(scope.OneRow(), s, func(e expr.Expr) (expr.Expr, error) { return e, nil })
	out := make([]expr.Expr, len(row))
	for i, e := range row {
		var err error
		if out[i], err = l.Expr(e); err != nil {
			return nil, nil, err
		}
	}
	return l.Node, out, nil
}
