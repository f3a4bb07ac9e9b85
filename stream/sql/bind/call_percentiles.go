package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/value"
)

// fractions are the elements of percentile_cont(ARRAY[0.5, 0.9]) and its like, nil for other calls.
func fractions(f *ast.FuncCall, name string) []ast.Node {
	if name != "percentile_cont" && name != "percentile_disc" || !f.AggWithinGroup ||
		len(Items(f.Args)) != 1 {
		return nil
	}
	arg := f.Args.Items[0]
	if c, ok := arg.(*ast.TypeCast); ok && HasItems(c.TypeName.ArrayBounds) {
		if arg = c.Arg; isLiteral(arg) {
			return numbersOf(arg.(*ast.A_Const))
		}
	}
	list, ok := arg.(*ast.ArrayExpr)
	if !ok {
		return nil
	}
	return slices.Clone(Items(list.Elements))
}

func isLiteral(n ast.Node) bool {
	c, ok := n.(*ast.A_Const)
	if ok {
		_, ok = c.Val.(*ast.String)
	}
	return ok
}

// numbersOf are the elements of '{0.5, 0.9}', nil if it is no array of numbers.
func numbersOf(c *ast.A_Const) (out []ast.Node) {
	d, err := value.Parse(c.Val.(*ast.String).SVal, value.ArrayOf(value.Of(value.Float8)))
	if err != nil {
		return nil
	}
	for _, x := range value.ArrayElems(d) {
		text := ast.NewFloat(string(value.AppendText(nil, x)))
		out = append(out, ast.NewA_Const(text, c.Location()))
	}
	return out
}

// percentiles binds a call for several fractions as an array of calls for one, which share the
// sorted values. Over no values it is NULL and no array of NULLs.
func (b *binder) percentiles(
	f *ast.FuncCall, name string, list []ast.Node, c *exprContext,
) (scalar, error) {
	at := f.Location()
	out := make([]scalar, len(list))
	for i, fraction := range list {
		one := *f
		one.Args = ast.NewNodeList(fraction)
		var err error
		if out[i], err = b.aggregate(&one, name, c); err != nil {
			return scalar{}, err
		}
	}
	all, err := b.apply(at, "ARRAY[]", out...)
	if err != nil {
		return scalar{}, err
	}
	count := ast.NewFuncCall(ast.NewNodeList(ast.NewString("count")), ast.NewNodeList(), at)
	count.AggFilter = f.AggFilter
	for _, by := range Items(f.AggOrder) {
		if by, ok := by.(*ast.SortBy); ok {
			count.Args.Items = append(count.Args.Items, by.Node)
		}
	}
	n, err := b.aggregate(count, "count", c)
	if err != nil {
		return scalar{}, err
	}
	some, err := b.apply(at, ">", n, scalar{
		expr: expr.Const{D: value.NewInt8(0), T: Int8Type}, at: at,
	})
	if err != nil {
		return scalar{}, err
	}
	return scalar{at: at, expr: &expr.Case{
		Whens: []expr.Expr{some.expr}, Thens: []expr.Expr{all.expr}, T: all.typ(),
	}}, nil
}
