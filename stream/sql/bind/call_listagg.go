package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
)

// callsListAgg reports whether f calls LISTAGG. A user-defined function takes precedence.
func (b *binder) callsListAgg(f *ast.FuncCall, name string) bool {
	args := len(Items(f.Args))
	return name == "listagg" && b.rules.Supports(feature.ListAgg) && (args == 1 || args == 2) &&
		!b.namesUserFunction(name)
}

// asStringAgg rewrites LISTAGG(x [, separator]) [WITHIN GROUP (ORDER BY ...)].
func asStringAgg(f *ast.FuncCall) *ast.FuncCall {
	out, args, at := *f, Items(f.Args), f.Location()
	separator := ast.Node(ast.NewA_Const(ast.NewString(","), at))
	if len(args) == 2 {
		separator = args[1]
	}
	text := &ast.TypeName{Names: ast.NewNodeList(ast.NewString("text"))}
	out.Funcname, out.AggWithinGroup = ast.NewNodeList(ast.NewString("string_agg")), false
	out.Args = ast.NewNodeList(ast.NewTypeCast(args[0], text, at), separator)
	return &out
}
