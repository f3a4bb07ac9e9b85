package bind

import (
	"cmp"
	"slices"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/aggregates"
	"weir/stream/fn/volatile"
	"weir/stream/plan"
	"weir/stream/value"
)

// lowering converts the plan of a query over the variables of a routine to expr.NewQuery.
type lowering struct {
	b         *binder
	variables int    // of the routine
	lacking   string // the first thing that has no such form
	err       error
}

func operator(op expr.QueryOp, operands ...expr.Expr) expr.Expr {
	return expr.NewQuery(op, boolType, operands...)
}

func (l *lowering) lacks(what string) expr.Expr {
	l.lacking = cmp.Or(l.lacking, what)
	return operator(expr.QueryValues)
}

// over returns head, followed by expressions over the input of an operator.
func (l *lowering) over(list []expr.Expr, head ...expr.Expr) []expr.Expr {
	for _, e := range list {
		head = append(head, expr.Rewrite(e, func(e expr.Expr) expr.Expr {
			if c, ok := e.(expr.Column); ok {
				return expr.NewVariable(volatile.Local, l.variables+c.Index, c.T)
			}
			return e
		}))
	}
	if len(head) >= fn.MaxArgs {
		l.lacks("so many columns or rows")
	}
	return head
}

func (l *lowering) node(n plan.Node) expr.Expr {
	var in []expr.Expr
	for _, child := range n.Children() {
		in = append(in, l.node(child))
	}
	switch n := n.(type) {
	case *plan.Values:
		for _, row := range n.Rows {
			var list []expr.Expr
			for i, d := range row {
				list = append(list, expr.Const{D: d, T: n.Fields[i].Type})
			}
			in = append(in, operator(expr.QueryList, l.over(list)...))
		}
		return operator(expr.QueryValues, l.over(in)...)
	case *plan.UnionAll:
		return operator(expr.QueryUnion, l.over(nil, in...)...)
	case *plan.Project:
		return operator(expr.QueryProject, l.over(n.Exprs, in...)...)
	case *plan.Filter:
		return operator(expr.QueryFilter, l.over(n.Scalars(), in...)...)
	case *plan.Flatten:
		return l.sets(n, in[0])
	case *plan.Sort:
		if !n.Ties {
			return l.sort(in[0], n.Offset, n.Limit, n.Keys)
		}
	case *plan.TopN:
		if n.Kind == plan.RowNumber && !n.Numbered && len(n.PartitionBy) == 0 {
			return l.sort(in[0], n.Offset, n.Limit, n.Keys)
		}
	case *plan.Aggregate:
		return l.aggregate(n, in[0])
	case *plan.Join:
		return l.join(n, in)
	case *plan.Recursive, *plan.Self, *plan.SetOp:
		return l.lacks("recursion, INTERSECT or EXCEPT")
	}
	return l.lacks("a window function, DISTINCT ON or WITH TIES")
}

func (l *lowering) sets(n *plan.Flatten, in expr.Expr) expr.Expr {
	if n.Outer {
		return l.lacks("an outer join with a LATERAL function")
	}
	list := []expr.Expr{in, boolConst(n.Ordinality)}
	for _, c := range n.Calls {
		id := expr.Const{D: value.NewText(string(c.Fn)), T: textType}
		list = append(list, operator(expr.QueryList, l.over(c.Args, id, number(int64(c.Width)))...))
	}
	return operator(expr.QuerySets, l.over(nil, list...)...)
}

func (l *lowering) sort(in expr.Expr, offset, limit int64, keys []plan.SortKey) expr.Expr {
	list := []expr.Expr{in, number(offset), number(limit)}
	for _, k := range keys {
		list = append(list,
			operator(expr.QueryList, number(int64(k.Col)), boolConst(k.Desc), boolConst(k.NullsFirst)))
	}
	return operator(expr.QuerySort, l.over(nil, list...)...)
}

func (l *lowering) join(n *plan.Join, in []expr.Expr) expr.Expr {
	nulls, fields := -1, n.Pairs()
	if n.Kind == plan.LeftJoin {
		nulls = plan.Width(n.Right)
	} else if n.Kind != plan.InnerJoin {
		return l.lacks("a full join, or IN or EXISTS in WHERE")
	}
	conds := []expr.Expr{boolConst(true)}
	for i, left := range n.LeftKeys {
		right := plan.Width(n.Left) + n.RightKeys[i]
		conds = append(conds,
			l.apply("=", ColumnAt(left, fields[left].Type), ColumnAt(right, fields[right].Type)))
	}
	cond := allOf(conds)
	if n.Residual != nil { // it may fail for other pairs
		cond = onlyIf(cond, n.Residual, boolConst(false))
	}
	return operator(expr.QueryJoin, append(l.over([]expr.Expr{cond}, in...), number(int64(nulls)))...)
}

func onlyIf(cond, then, otherwise expr.Expr) expr.Expr {
	return &expr.Case{
		Whens: []expr.Expr{cond}, Thens: []expr.Expr{then}, Else: otherwise, T: then.Type(),
	}
}

func (l *lowering) apply(name string, x, y expr.Expr) expr.Expr {
	s, err := l.b.apply(0, name, scalar{expr: x}, scalar{expr: y})
	l.err = cmp.Or(l.err, err)
	return cmp.Or(s.expr, x)
}

func (l *lowering) aggregate(n *plan.Aggregate, in expr.Expr) expr.Expr {
	p, projects := n.Input.(*plan.Project)
	switch fields := n.Input.Schema(); {
	case len(n.Calls) == 0 && projects && len(p.Exprs) == 1 && expr.IsConst(p.Exprs[0]): // EXISTS
		return l.sort(in, 0, 1, nil)
	case len(n.GroupBy) > 0:
		return l.lacks("GROUP BY, DISTINCT or a correlated subquery")
	case len(n.Calls) == 1 && n.Calls[0].Func == aggregates.SingleValue:
		c := n.Calls[0]
		column := operator(expr.QueryProject, l.over([]expr.Expr{ColumnAt(c.Arg, c.Type)}, in)...)
		return operator(expr.QueryValues,
			operator(expr.QueryList, expr.NewQuery(expr.QueryOnly, c.Type, column)))
	default:
		list := []expr.Expr{in}
		for i, c := range n.Calls {
			steps := l.steps(c, fields, ColumnAt(len(fields)+i, c.Type))
			list = append(list, operator(expr.QueryList, l.over(steps)...))
		}
		return operator(expr.QueryFold, l.over(nil, list...)...)
	}
}

// steps returns the initial value of an aggregate, and the value that follows state. They use
// scalar functions, whose work is metered.
func (l *lowering) steps(c plan.AggCall, in []plan.Field, state expr.Expr) []expr.Expr {
	first, arg := expr.Expr(expr.Const{T: c.Type}), number(1)
	if c.Arg >= 0 {
		arg = ColumnAt(c.Arg, in[c.Arg].Type)
	}
	var next expr.Expr
	switch is := func(ids ...aggregates.ID) bool { return slices.Contains(ids, c.Func) }; {
	case c.Distinct:
		next = l.lacks("DISTINCT")
	case is(aggregates.CountStar, aggregates.Count):
		first, next = number(0), l.apply("+", state, number(1))
	case is(aggregates.Sum):
		x, err := l.b.castTo(scalar{expr: arg}, c.Type, true)
		if l.err = cmp.Or(l.err, err); err != nil {
			return nil
		}
		next = onlyIf(Test("is_null", state), x, l.apply("+", state, x))
	case is(aggregates.Min, aggregates.BoolAnd):
		next = onlyIf(l.apply("<=", state, arg), state, arg)
	case is(aggregates.Max, aggregates.BoolOr):
		next = onlyIf(l.apply(">=", state, arg), state, arg)
	default:
		next = l.lacks("the aggregate " + c.Func.Def().Name)
	}
	counts := []expr.Expr{Test("is_not_null", arg)}
	if c.Filter >= 0 {
		counts = append(counts, ColumnAt(c.Filter, boolType))
	}
	return []expr.Expr{first, onlyIf(allOf(counts), next, state)}
}
