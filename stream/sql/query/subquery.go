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

// SubLink binds a subquery in an expression: its answer stands as an expr.Outer until the query
// around it has its rows, which the subquery is joined to then (see linker).
func (b *Binder) SubLink(e *ast.SubLink, c *expression.Place) (scope.Scalar, error) {
	defer b.Within(c)()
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
		return scope.Scalar{Expr: b.existence(n, at), At: at}, nil
	case ast.EXPR_SUBLINK:
		if err := b.oneColumn(n, 1, at); err != nil {
			return scope.Scalar{}, err
		}
		t := n.Schema()[0].Type
		return scope.Scalar{
			Expr: b.Around(scope.Outer{At: at, Sub: &scope.Subquery{Node: n, Type: t}}, t), At: at,
		}, nil
	case ast.ANY_SUBLINK, ast.ALL_SUBLINK:
		return b.quantified(e, n, c)
	}
	return scope.Scalar{}, b.Unsupported(at, "this kind of subquery is", "")
}

// subqueryIn is the query of a subquery, which may stand where it does.
func (b *Binder) subqueryIn(e *ast.SubLink, c *expression.Place) (*ast.SelectStmt, error) {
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

// subqueryNode binds the query of a subquery.
func (b *Binder) subqueryNode(e *ast.SubLink, c *expression.Place) (plan.Node, error) {
	q, err := b.subqueryIn(e, c)
	if err != nil {
		return nil, err
	}
	return b.Inner(q, c.Scope)
}

// Inner binds the query of a subquery; sc is what it sees around it.
func (b *Binder) Inner(q *ast.SelectStmt, sc *scope.Scope) (plan.Node, error) {
	defer b.Recursion.Inside(scope.InSubquery)()
	around := b.Outer
	b.Outer = sc
	defer func() { b.Outer = around }()
	r, err := b.Subquery(q)
	if err != nil {
		return nil, err
	}
	n, err := b.project(r)
	if err != nil {
		return nil, err
	}
	return b.Stable(n), nil
}

func (b *Binder) oneColumn(n plan.Node, want, at int) error {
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

// existence is EXISTS.
func (b *Binder) existence(n plan.Node, at int) expr.Expr {
	return b.Around(scope.Outer{
		At: at, Sub: &scope.Subquery{Exists: true, Node: n, Type: scope.BoolType},
	}, scope.BoolType)
}

// arrayQuery binds ARRAY(SELECT ...): its values in the order of the query, an empty array if
// there are none.
func (b *Binder) arrayQuery(q *ast.SelectStmt, at int, c *expression.Place) (scope.Scalar, error) {
	around := b.Outer
	b.Outer = c.Scope
	leave := b.Recursion.Inside(scope.InSubquery)
	n, keys, err := b.arrayInput(q)
	leave()
	b.Outer = around
	if err != nil {
		return scope.Scalar{}, err
	}
	if err := b.oneColumn(scope.VisibleOnly(n), 1, at); err != nil {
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
	if t.Kind == value.Array { // of one dimension more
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
		Expr: b.Around(scope.Outer{At: at, Sub: &scope.Subquery{Node: node, Type: out}}, out), At: at,
	}, nil
}

// quantified binds x IN (SELECT ...), x op ANY and x op ALL, of rows too.
func (b *Binder) quantified(
	e *ast.SubLink, n plan.Node, c *expression.Place,
) (scope.Scalar, error) {
	at := e.Location()
	op := "="
	if e.OperName != nil {
		op = scope.LastPart(e.OperName)
	}
	tests, err := b.tests(e.Testexpr, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	if err := b.oneColumn(n, len(tests), at); err != nil {
		return scope.Scalar{}, err
	}
	for range 2 { // what decides and what is unknown are asked apart
		if err := b.Copy(n); err != nil {
			return scope.Scalar{}, b.At(at, err)
		}
	}
	all := e.SubLinkType == ast.ALL_SUBLINK
	// NOT (x op ALL q) is x (not op) ANY q; only <> ALL, which is NOT IN, is worth it.
	negate := all && op == "<>"
	if negate {
		op, all = "=", false
	}
	conds, values, err := b.compared(op, tests, n, c, at)
	if err != nil {
		return scope.Scalar{}, err
	}
	out := b.anyOf(n, conds, values, len(tests) == 1 && op == "=", at)
	if all {
		out = b.allOf(n, conds, at)
	}
	if negate {
		out = scope.Test("not", out)
	}
	return scope.Scalar{Expr: out, At: at}, nil
}

// tests binds the left side of a comparison with a set.
func (b *Binder) tests(n ast.Node, c *expression.Place) ([]scope.Scalar, error) {
	if p, ok := n.(*ast.ParenExpr); ok {
		return b.tests(p.Expr, c)
	}
	if r, ok := n.(*ast.RowExpr); ok {
		return b.RowFields(r, c)
	}
	s, err := b.Expr(n, c)
	return []scope.Scalar{s}, err
}

// compared are the conditions between the tests and the columns of a subquery; the tests are
// values from around it.
func (b *Binder) compared(
	op string, tests []scope.Scalar, n plan.Node, c *expression.Place, at int,
) (cond expr.Expr, values []expr.Expr, err error) {
	cols := make([]scope.Scalar, len(tests))
	around := make([]scope.Scalar, len(tests))
	fields := n.Schema()
	for i, t := range tests {
		if !b.Options.Former {
			if t, err = b.AsType(t, fields[i].Type); err != nil {
				return nil, nil, err
			}
		}
		cols[i] = scope.Scalar{Expr: scope.ColumnAt(i, fields[i].Type), At: at}
		if !t.Untyped() && !expr.IsConst(t.Expr) {
			e := t.Expr
			if _, known := e.(expr.Outer); !known || b.Outers[e.(expr.Outer).ID].Sub != nil {
				e = b.Around(scope.Outer{Space: c.Scope.Space, Expr: t.Expr, At: t.At}, t.Type())
			}
			t = scope.Scalar{Expr: e, At: t.At}
		}
		values, around[i] = append(values, t.Expr), t
	}
	var s scope.Scalar
	if len(tests) == 1 {
		s, err = b.Apply(at, op, around[0], cols[0])
	} else if err = b.SameWidth(around, cols, at); err == nil {
		s, err = b.RowCompare(op, around, cols, at)
	}
	if err != nil {
		return nil, nil, err
	}
	if s.Type().Kind != value.Bool {
		return nil, nil, b.Errorf(at, scope.StateMismatch, "operator ANY must yield boolean")
	}
	return s.Expr, values, nil
}

// AnyOf is true if cond is for a row of n, unknown if it is unknown for one, otherwise false.
func (b *Binder) anyOf(
	n plan.Node, cond expr.Expr, values []expr.Expr, single bool, at int,
) expr.Expr {
	hit := b.existence(scope.Filtered(n, scope.Conjuncts(cond)), at)
	var unknown expr.Expr
	if single { // unknown where either side is NULL: no pairs of rows have to be judged
		t := n.Schema()[0].Type
		nulls := b.existence(scope.Filtered(n, []expr.Expr{scope.IsNull(scope.ColumnAt(0, t))}), at)
		x := values[0]
		unknown = scope.AnyOf([]expr.Expr{
			nulls, scope.AllOf([]expr.Expr{scope.IsNull(x), b.existence(n, at)}),
		})
		if d, ok := b.ConstantOf(x); ok && !d.IsNull() {
			unknown = nulls
		}
	} else {
		unknown = b.existence(scope.Filtered(n, []expr.Expr{scope.Test("is_unknown", cond)}), at)
	}
	full := verdict(hit, true, unknown)
	id := hit.(expr.Outer).ID
	sub := *b.Outers[id].Sub
	sub.Full = full
	return b.Around(scope.Outer{At: at, Sub: &sub}, scope.BoolType)
}

// AllOf is false if cond is for a row of n, unknown if it is unknown for one, otherwise true.
func (b *Binder) allOf(n plan.Node, cond expr.Expr, at int) expr.Expr {
	miss := b.existence(scope.Filtered(n, []expr.Expr{scope.Test("is_false", cond)}), at)
	unknown := b.existence(scope.Filtered(n, []expr.Expr{scope.Test("is_unknown", cond)}), at)
	return verdict(miss, false, unknown)
}

// verdict is CASE WHEN decided THEN value WHEN unknown THEN NULL ELSE NOT value END.
func verdict(decided expr.Expr, value bool, unknown expr.Expr) expr.Expr {
	return &expr.Case{
		Whens: []expr.Expr{decided, unknown},
		Thens: []expr.Expr{scope.Bool(value), expr.Const{T: scope.BoolType}},
		Else:  scope.Bool(!value), T: scope.BoolType,
	}
}

// linked joins the subqueries of a block to its rows: those that stand below its groups (in GROUP
// BY and in arguments of aggregates) where they stand, the others above.
func (b *Binder) linked(blk *Block, r *Rows) (*Rows, error) {
	if blk.Scope.Space == nil || blk.Scope.Space.Subqueries == 0 {
		return r, nil
	}
	n, grouped, err := b.linkedNode(blk, r.In)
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
		out.Outs = append(out.Outs, scope.Scalar{Expr: e, Param: s.Param, At: s.At})
	}
	out.In = l.Node
	return out, nil
}

// blockLinker joins subqueries to a node of a block; above its groups, what they read of the
// block must be grouped.
func (b *Binder) blockLinker(blk *Block, n plan.Node, grouped bool) *unnest.Linker {
	return b.Linker(n, blk.Scope.Space, func(e expr.Expr) (expr.Expr, error) {
		if !grouped {
			return e, nil
		}
		return b.overGroups(blk, e)
	})
}

// linkedNode joins the subqueries that stand in nodes of a block; grouped: the node is above the
// block's groups.
func (b *Binder) linkedNode(blk *Block, n plan.Node) (out plan.Node, grouped bool, err error) {
	if u, ok := n.(*plan.UnionAll); ok && blk.sets != nil && n != blk.in {
		out, err = b.linkedSets(blk, u)
		return out, true, err
	}
	if n == blk.in || len(n.Children()) != 1 {
		return n, false, nil
	}
	in, grouped, err := b.linkedNode(blk, n.Children()[0])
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
		return scope.Picked(l.Node, len(n.Schema())), grouped, err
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

// linkedSets joins the subqueries that stand below grouping sets: in the projection that all of
// the aggregates read.
func (b *Binder) linkedSets(blk *Block, n *plan.UnionAll) (plan.Node, error) {
	out := &plan.UnionAll{}
	for _, p := range n.Inputs {
		b.PayPlan(p)
		a := p.Children()[0]
		in, _, err := b.linkedNode(blk, a.Children()[0])
		if err != nil {
			return nil, err
		}
		out.Inputs = append(out.Inputs, p.With([]plan.Node{a.With([]plan.Node{in})}))
	}
	return out, nil
}

// linkedRow joins the subqueries of a row of VALUES to a row of no columns.
func (b *Binder) linkedRow(row []expr.Expr, s *scope.Space) (plan.Node, []expr.Expr, error) {
	if !b.Options.StrictStatements { // a subquery on the left of IN or ANY cannot be planned then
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
