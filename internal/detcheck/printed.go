package detcheck

import (
	"go/ast"
	"go/constant"
	"regexp"
	"strings"
)

// These match %p and %q with any flags, width and argument index.
var (
	pointerVerb = regexp.MustCompile(`%[-+# 0-9.*\[\]]*p`)
	quoteVerb   = regexp.MustCompile(`%[-+# 0-9.*\[\]]*q`)
)

// printed reports formats that have a %p, and those of package fmt that may have a %q.
func (c *checker) printed(n *ast.CallExpr) {
	callee := c.callee(n)
	plain := strings.HasPrefix(callee, "fmt.")
	if !plain && !strings.HasPrefix(callee, "weir/internal/txt.") {
		return
	}
	for i, arg := range n.Args {
		v := c.pass.TypesInfo.Types[arg].Value
		if v == nil && i == 0 && (callee == "fmt.Sprintf" || callee == "fmt.Errorf") {
			c.report(arg.Pos(), tables, "a format that may have %q")
		}
		if v == nil || v.Kind() != constant.String {
			continue
		}
		format := strings.ReplaceAll(constant.StringVal(v), "%%", "")
		if pointerVerb.MatchString(format) {
			c.report(arg.Pos(), pointer, "%p in a format")
		}
		if plain && quoteVerb.MatchString(format) {
			c.report(arg.Pos(), tables, "%q in a format")
		}
	}
}
