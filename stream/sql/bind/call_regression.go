package bind

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/sql/parse"
)

// regression writes regr_...(y, x) out in terms of other aggregates over the rows in which neither
// is NULL; nil for other functions.
func regression(f *ast.FuncCall, name string) ast.Node {
	of, ok := strings.CutPrefix(name, "regr_")
	args := Items(f.Args)
	if !ok || len(args) != 2 || f.AggDistinct || f.AggWithinGroup {
		return nil
	}
	r := regr{f: f, y: args[0], x: args[1]}
	spread := func(v ast.Node) ast.Node { return r.call("var_pop", r.float(v)) }
	together := r.call("covar_pop", r.y, r.x)
	n := r.call("count", r.y)
	slope := r.op("/", together, r.nullif(spread(r.x)))
	switch of {
	case "count":
		return n
	case "avgx":
		return r.call("avg", r.float(r.x))
	case "avgy":
		return r.call("avg", r.float(r.y))
	case "sxx":
		return r.op("*", spread(r.x), n)
	case "syy":
		return r.op("*", spread(r.y), n)
	case "sxy":
		return r.op("*", together, n)
	case "slope":
		return slope
	case "intercept":
		return r.op("-", r.call("avg", r.float(r.y)), r.op("*", slope, r.call("avg", r.float(r.x))))
	case "r2":
		// A horizontal line fits wholly, a vertical one has no slope.
		fit := r.op("/", r.op("*", together, together), r.nullif(r.op("*", spread(r.x), spread(r.y))))
		flat := ast.NewCoalesceExpr(0, ast.NewNodeList(fit, r.number(1)))
		return r.op("/", r.op("*", flat, spread(r.x)), r.nullif(spread(r.x)))
	}
	return nil
}

// regr makes calls over the rows of a regression.
type regr struct {
	f    *ast.FuncCall
	y, x ast.Node
}

func (r regr) number(n int) ast.Node { return ast.NewA_Const(ast.NewInteger(n), r.f.Location()) }

func (r regr) float(v ast.Node) ast.Node {
	return ast.NewTypeCast(v, ast.NewTypeName([]string{"float8"}), r.f.Location())
}

func (r regr) op(name string, a, b ast.Node) ast.Node {
	return ast.NewA_Expr(ast.AEXPR_OP, ast.NewNodeList(ast.NewString(name)), a, b, r.f.Location())
}

func (r regr) nullif(v ast.Node) ast.Node {
	return ast.NewA_Expr(ast.AEXPR_NULLIF, ast.NewNodeList(ast.NewString("=")), v, r.number(0),
		r.f.Location())
}

// isKnown is v IS DISTINCT FROM NULL.
func isKnown(v ast.Node, at int) ast.Node { return withNull(ast.AEXPR_DISTINCT, v, at) }

func withNull(kind ast.A_Expr_Kind, v ast.Node, at int) ast.Node {
	null := ast.NewA_Const(nil, at)
	null.Isnull = true
	return ast.NewA_Expr(kind, ast.NewNodeList(ast.NewString("=")), v, null, at)
}

func (r regr) call(name string, args ...ast.Node) ast.Node {
	out := ast.NewFuncCall(ast.NewNodeList(ast.NewString(name)), ast.NewNodeList(args...),
		r.f.Location())
	out.Over = r.f.Over
	known := []ast.Node{isKnown(r.y, r.f.Location()), isKnown(r.x, r.f.Location())}
	if !parse.IsNil(r.f.AggFilter) {
		known = append([]ast.Node{r.f.AggFilter}, known...)
	}
	out.AggFilter = ast.NewBoolExpr(ast.AND_EXPR, ast.NewNodeList(known...))
	return out
}
