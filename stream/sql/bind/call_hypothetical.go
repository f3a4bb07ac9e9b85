package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/sql/parse"
)

// expandAggregate rewrites a call of an aggregate that is defined in terms of other aggregates. It
// returns nil for all other calls.
func (b *binder) expandAggregate(f *ast.FuncCall, name string) (ast.Node, error) {
	if e := regression(f, name); e != nil {
		return e, nil
	}
	if ok, err := b.isHypothetical(f, name); !ok {
		return nil, err
	}
	return hypothetical(f, name), nil
}

// bindExpansion binds e, the result of expandAggregate for f, and records the direct arguments.
func (b *binder) bindExpansion(
	f *ast.FuncCall, e ast.Node, c *exprContext,
) (scalar, error) {
	s, err := b.bindExpr(e, c.expanding())
	if err != nil || !f.AggWithinGroup || c.aggregates == nil ||
		b.rules.Has(legacy.DirectArgumentsUnchecked) {
		return s, err
	}
	args, err := b.exprs(f.Args, c)
	for _, a := range args {
		if expr.Draws(a.expr) {
			return s, b.unsupported(a.at, "a volatile direct argument of an aggregate is",
				"Compute the value in the client, and pass it as a constant or a parameter.")
		}
	}
	c.aggregates.hypothetical = append(c.aggregates.hypothetical, args...)
	return s, err
}

// isHypothetical reports whether f calls a hypothetical-set aggregate, such as rank(v) WITHIN GROUP
// (ORDER BY x), or approx_percentile.
func (b *binder) isHypothetical(f *ast.FuncCall, name string) (bool, error) {
	if b.rules.Has(legacy.BuiltinsMissing) || f.Over != nil {
		return false, nil
	}
	args, keys := len(Items(f.Args)), len(Items(f.AggOrder))
	switch name {
	case "rank", "dense_rank", "percent_rank", "cume_dist":
		if !f.AggWithinGroup || f.AggDistinct {
			return false, nil
		}
		for _, n := range Items(f.AggOrder) {
			if by := n.(*ast.SortBy); by.SortbyDir == ast.SORTBY_USING &&
				!b.rules.Has(legacy.HypotheticalIgnoresUsing) {
				return false, b.unsupported(by.Location(), "ORDER BY ... USING is",
					"Write ASC for USING <, and DESC for USING >.")
			}
		}
		if args == keys {
			return true, nil
		}
		e := b.errorf(f.Location(), "42883", "function %s with %d arguments and %d ordering columns "+
			"does not exist", name, args, keys)
		e.Hint = "The number of direct arguments must match the number of ordering columns."
		return false, e
	case "approx_percentile":
		if f.AggWithinGroup && keys == 1 && (args == 1 || args == 2) && !f.AggDistinct {
			return true, nil
		}
		return false, b.errorf(f.Location(), "42883", "function approx_percentile is called as "+
			"approx_percentile(fraction [, error]) WITHIN GROUP (ORDER BY value)")
	}
	return false, nil
}

// hypothetical rewrites a hypothetical-set aggregate in terms of counts, which already support
// retractions:
//
//	rank          (rows that sort before v) + 1
//	dense_rank    (distinct rows that sort before v) + 1
//	percent_rank  (rows that sort before v) / (all rows)
//	cume_dist     (rows that sort before v or are its peers, + 1) / (all rows + 1)
func hypothetical(f *ast.FuncCall, name string) ast.Node {
	h := hypotheticalRow{regr{f: f}}
	if name == "approx_percentile" {
		return h.percentile()
	}
	before, peer := h.compare(0)
	keys := make([]ast.Node, 0, len(f.AggOrder.Items))
	for _, by := range f.AggOrder.Items {
		keys = append(keys, by.(*ast.SortBy).Node)
	}
	one, all := h.number(1), h.count(nil)
	rank := h.count(before)
	switch name {
	case "dense_rank":
		row := ast.NewRowExpr(ast.NewNodeList(keys...), 0)
		row.RowFormat = ast.COERCE_EXPLICIT_CALL
		rank = h.count(before, row)
		rank.AggDistinct = true
	case "percent_rank":
		return h.requireGrouped(ast.NewCoalesceExpr(0, ast.NewNodeList(
			h.op("/", h.float(rank), h.nullif(h.float(all))), h.float(h.number(0)))))
	case "cume_dist":
		upTo := h.count(h.either(before, peer))
		return h.requireGrouped(h.op("/", h.float(h.op("+", upTo, one)), h.float(h.op("+", all, one))))
	}
	return h.requireGrouped(h.op("+", rank, one))
}

// hypotheticalRow builds conditions that compare input rows with the hypothetical row formed by the
// direct arguments.
type hypotheticalRow struct{ regr }

func (h hypotheticalRow) both(a, b ast.Node) ast.Node {
	return ast.NewBoolExpr(ast.AND_EXPR, ast.NewNodeList(a, b))
}

func (h hypotheticalRow) either(a, b ast.Node) ast.Node {
	return ast.NewBoolExpr(ast.OR_EXPR, ast.NewNodeList(a, b))
}

func (h hypotheticalRow) isNull(v ast.Node) ast.Node {
	return withNull(ast.AEXPR_NOT_DISTINCT, v, h.f.Location())
}

// compare returns the conditions under which a row sorts before the hypothetical row, and under
// which it is a peer, considering the sort keys from i on.
func (h hypotheticalRow) compare(i int) (before, peer ast.Node) {
	by := h.f.AggOrder.Items[i].(*ast.SortBy)
	x, v := by.Node, h.f.Args.Items[i]
	less, nullsFirst := "<", by.SortbyNulls == ast.SORTBY_NULLS_FIRST
	if by.SortbyDir == ast.SORTBY_DESC {
		less, nullsFirst = ">", by.SortbyNulls != ast.SORTBY_NULLS_LAST
	}
	first, second := v, x // x sorts before v if first is NULL and second is not
	if nullsFirst {
		first, second = x, v
	}
	before = h.either(h.op(less, x, v),
		h.both(h.isNull(first), isKnown(second, h.f.Location())))
	peer = ast.NewA_Expr(ast.AEXPR_NOT_DISTINCT, ast.NewNodeList(ast.NewString("=")), x, v,
		h.f.Location())
	if i+1 < len(h.f.AggOrder.Items) {
		next, same := h.compare(i + 1)
		before, peer = h.either(before, h.both(peer, next)), h.both(peer, same)
	}
	return before, peer
}

// count returns a call that counts the rows, or the values of args, that pass the original FILTER
// and the condition when, which may be nil.
func (h hypotheticalRow) count(when ast.Node, args ...ast.Node) *ast.FuncCall {
	out := ast.NewFuncCall(ast.NewNodeList(ast.NewString("count")), ast.NewNodeList(args...),
		h.f.Location())
	out.AggStar = len(args) == 0
	switch out.AggFilter = when; {
	case parse.IsNil(h.f.AggFilter):
	case when == nil:
		out.AggFilter = h.f.AggFilter
	default:
		out.AggFilter = h.both(h.f.AggFilter, when)
	}
	return out
}

// requireGrouped wraps result in an expression that also refers to the direct arguments outside any
// aggregate. The usual grouping check then ensures that they are constant within a group.
func (h hypotheticalRow) requireGrouped(result ast.Node) ast.Node {
	at := h.f.Location()
	never := ast.Node(ast.NewA_Const(ast.NewBoolean(false), at))
	for _, v := range h.f.Args.Items {
		never = h.both(never, h.isNull(v))
	}
	when := ast.NewCaseWhen(never, ast.NewA_Const(ast.NewInteger(0), at))
	return ast.NewCaseExpr(0, nil, ast.NewNodeList(when), result)
}

// percentile rewrites approx_percentile as percentile_disc over values that are rounded to the
// given relative error, 0.01 by default. The aggregate's state then has only one counted entry for
// each distinct rounded value.
func (h hypotheticalRow) percentile() ast.Node {
	limit := ast.Node(ast.NewA_Const(ast.NewFloat("0.01"), h.f.Location()))
	if len(h.f.Args.Items) > 1 {
		limit = h.f.Args.Items[1]
	}
	by := *h.f.AggOrder.Items[0].(*ast.SortBy)
	by.Node = ast.NewFuncCall(ast.NewNodeList(ast.NewString("round_relative")),
		ast.NewNodeList(h.float(by.Node), limit), h.f.Location())
	out := *h.f
	out.Funcname = ast.NewNodeList(ast.NewString("percentile_disc"))
	out.Args = ast.NewNodeList(h.f.Args.Items[0])
	out.AggOrder = ast.NewNodeList(&by)
	return &out
}
