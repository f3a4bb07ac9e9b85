package detcheck

import (
	"go/ast"

	"golang.org/x/tools/go/ast/inspector"
)

// searches are the functions of strings and bytes whose worst case is the product of the lengths of
// their first two arguments.
var searches = newSet(`Contains ContainsAny Count Cut Index IndexAny LastIndex LastIndexAny Replace
	ReplaceAll Split SplitAfter SplitAfterN SplitAfterSeq SplitN SplitSeq Trim TrimLeft TrimRight`)

// search reports a function of searches, unless it is called with an operand of fixed length.
func (c *checker) search(cur inspector.Cursor, name string) {
	if call := callOf(cur); call == nil || len(call.Args) < 2 ||
		!c.fixedLength(call.Args[0]) && !c.fixedLength(call.Args[1]) {
		c.report(cur.Node().Pos(), superlinear, name+" of two variable operands")
	}
}

// fixedLength reports whether e is a constant, a composite literal, or a conversion of either.
func (c *checker) fixedLength(e ast.Expr) bool {
	switch e := ast.Unparen(e).(type) {
	case *ast.CompositeLit:
		return true
	case *ast.CallExpr:
		if c.pass.TypesInfo.Types[e.Fun].IsType() {
			return c.fixedLength(e.Args[0])
		}
	}
	return c.pass.TypesInfo.Types[e].Value != nil
}
