package call

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
)

// writtenOut is a call of an aggregate in terms of others, nil for most.
func (b *Binder) writtenOut(f *ast.FuncCall, name string) (ast.Node, error) {
	if e := regression(f, name); e != nil {
		return e, nil
	}
	if ok, err := b.isHypothetical(f, name); !ok {
		return nil, err
	}
	return hypothetical(f, name), nil
}

// isHypothetical reports whether a call is one that hypothetical writes out: rank(v) WITHIN GROUP
// (ORDER BY x) and its like, or approx_percentile.
func (b *Binder) isHypothetical(f *ast.FuncCall, name string) (bool, error) {
	if b.Options.Former || f.Over != nil {
		return false, nil
	}
	args, keys := len(scope.Items(f.Args)), len(scope.Items(f.AggOrder))
	switch name {
	case "rank", "dense_rank", "percent_rank", "cume_dist":
		if !f.AggWithinGroup || f.AggDistinct {
			return false, nil
		}
		for _, n := range scope.Items(f.AggOrder) {
			if by := n.(*ast.SortBy); by.SortbyDir == ast.SORTBY_USING && b.Options.StrictStatements {
				return false, b.Unsupported(by.Location(), "ORDER BY ... USING is", "")
			}
		}
		if args == keys {
			return true, nil
		}
		e := b.Errorf(f.Location(), "42883", "function %s with %d arguments and %d ordering columns "+
			"does not exist", name, args, keys)
		e.Hint = "The number of direct arguments must match the number of ordering columns."
		return false, e
	case "approx_percentile":
		if f.AggWithinGroup && keys == 1 && (args == 1 || args == 2) && !f.AggDistinct {
			return true, nil
		}
		return false, b.Errorf(f.Location(), "42883", "function approx_percentile is called as "+
			"approx_percentile(fraction [, error]) WITHIN GROUP (ORDER BY value)")
	}
	return false, nil
}

// hypothetical writes such a call out in terms of counts, which follow retractions as they are.
//
//	rank          rows that sort before v, and 1
//	dense_rank    different ones among them, and 1
//	percent_rank  rows before v, of all
//	cume_dist     rows before v or beside it, and 1, of all and 1
func hypothetical(f *ast.FuncCall, name string) ast.Node {
	h := hypotheticalRow{regr{f: f}}
	if name == "approx_percentile" {
		return h.percentile()
	}
	before, beside := h.place(0)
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
		return h.grouped(ast.NewCoalesceExpr(0, ast.NewNodeList(
			h.op("/", h.float(rank), h.nullif(h.float(all))), h.float(h.number(0)))))
	case "cume_dist":
		upTo := h.count(h.either(before, beside))
		return h.grouped(h.op("/", h.float(h.op("+", upTo, one)), h.float(h.op("+", all, one))))
	}
	return h.grouped(h.op("+", rank, one))
}

// hypotheticalRow makes conditions on where the row of the arguments would stand.
type hypotheticalRow struct{ regr }

func (h hypotheticalRow) both(a, b ast.Node) ast.Node {
	return ast.NewBoolExpr(ast.AND_EXPR, ast.NewNodeList(a, b))
}

func (h hypotheticalRow) either(a, b ast.Node) ast.Node {
	return ast.NewBoolExpr(ast.OR_EXPR, ast.NewNodeList(a, b))
}

func (h hypotheticalRow) isNull(v ast.Node) ast.Node {
	return besideNull(ast.AEXPR_NOT_DISTINCT, v, h.f.Location())
}

// place returns when a row sorts before the hypothetical one, by the keys from i on, and when it
// stands beside it.
func (h hypotheticalRow) place(i int) (before, beside ast.Node) {
	by := h.f.AggOrder.Items[i].(*ast.SortBy)
	x, v := by.Node, h.f.Args.Items[i]
	less, nullsFirst := "<", by.SortbyNulls == ast.SORTBY_NULLS_FIRST
	if by.SortbyDir == ast.SORTBY_DESC {
		less, nullsFirst = ">", by.SortbyNulls != ast.SORTBY_NULLS_LAST
	}
	first, second := v, x // of which the one that is NULL stands behind the other
	if nullsFirst {
		first, second = x, v
	}
	before = h.either(h.op(less, x, v),
		h.both(h.isNull(first), isKnown(second, h.f.Location())))
	beside = ast.NewA_Expr(ast.AEXPR_NOT_DISTINCT, ast.NewNodeList(ast.NewString("=")), x, v,
		h.f.Location())
	if i+1 < len(h.f.AggOrder.Items) {
		next, same := h.place(i + 1)
		before, beside = h.either(before, h.both(beside, next)), h.both(beside, same)
	}
	return before, beside
}

// count counts the rows, or values, that the call sees and a condition lets in; nil: all.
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

// grouped is a result that also names the arguments, outside of any aggregate: they must be the
// same in a whole group.
func (h hypotheticalRow) grouped(result ast.Node) ast.Node {
	at := h.f.Location()
	never := ast.Node(ast.NewA_Const(ast.NewBoolean(false), at))
	for _, v := range h.f.Args.Items {
		never = h.both(never, h.isNull(v))
	}
	when := ast.NewCaseWhen(never, ast.NewA_Const(ast.NewInteger(0), at))
	return ast.NewCaseExpr(0, nil, ast.NewNodeList(when), result)
}

// percentile is percentile_disc over values that are rounded by at most the error, 0.01 if there is
// none: the rows that are kept are one for each different value, with its number.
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
