package bind

import (
	"strconv"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/sql/parse"
)

// LastPart returns the last part of a dotted name.
func LastPart(names *ast.NodeList) string {
	parts, _ := NameParts(names)
	if len(parts) == 0 {
		return ""
	}
	return parts[len(parts)-1]
}

func HasItems(l *ast.NodeList) bool { return l != nil && len(l.Items) > 0 }

// Items returns the items of a list, which may be nil.
func Items(l *ast.NodeList) []ast.Node {
	if l == nil {
		return nil
	}
	return l.Items
}

// StripParens removes the parentheses around an expression.
func StripParens(n ast.Node) ast.Node {
	for {
		p, ok := n.(*ast.ParenExpr)
		if !ok {
			return n
		}
		n = p.Expr
	}
}

// NameParts returns the parts of a dotted name, and whether it ends in a star.
func NameParts(fields *ast.NodeList) (parts []string, star bool) {
	if fields == nil {
		return []string{""}, false
	}
	for _, f := range fields.Items {
		switch f := f.(type) {
		case *ast.String:
			parts = append(parts, f.SVal)
		case *ast.A_Star:
			star = true
		}
	}
	if len(parts) == 0 && !star {
		parts = []string{""}
	}
	return parts, star
}

// settingText returns the text of a literal that is the value of a setting or option.
func settingText(n ast.Node) (string, bool) {
	if parse.IsNil(n) {
		return "", false
	}
	switch v := n.(type) {
	case *ast.A_Const:
		return settingText(v.Val)
	case *ast.String:
		return v.SVal, true
	case *ast.Integer:
		return strconv.FormatInt(int64(v.IVal), 10), true
	case *ast.Float:
		return v.FVal, true
	case *ast.Boolean:
		return strconv.FormatBool(v.BoolVal), true
	case *ast.TypeCast:
		return settingText(v.Arg)
	}
	return "", false
}

// exprString wraps a bare string node in a constant. The grammar represents the field of EXTRACT
// that way.
func exprString(n ast.Node) ast.Node {
	if s, ok := n.(*ast.String); ok {
		return ast.NewA_Const(ast.NewString(s.SVal), s.Location())
	}
	return n
}
