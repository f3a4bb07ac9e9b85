package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"strings"
)

// globalRegexp matches regular expressions that are compiled at start-up but used only for
// formatting nodes as SQL.
var globalRegexp = regexp.MustCompile("regexp\\.MustCompile\\(`[^`]*`\\)")

// stubStringMethods makes the String methods of syntax tree nodes return immediately. Otherwise
// they would keep all code for formatting nodes as SQL in the binary.
func stubStringMethods(source string) (string, error) {
	files := token.NewFileSet()
	f, err := parser.ParseFile(files, "", source, parser.SkipObjectResolution)
	if err != nil {
		return "", err
	}
	var out strings.Builder
	at := 0
	for _, d := range f.Decls {
		if m, ok := d.(*ast.FuncDecl); ok && isStringMethod(m) {
			body := files.Position(m.Body.Lbrace).Offset + 1
			out.WriteString(source[at:body] + " if true { return \"\" }; ")
			at = body
		}
	}
	return globalRegexp.ReplaceAllLiteralString(out.String()+source[at:], "(*regexp.Regexp)(nil)"), nil
}

func isStringMethod(m *ast.FuncDecl) bool {
	if m.Recv == nil || m.Name.Name != "String" {
		return false
	}
	_, isNode := m.Recv.List[0].Type.(*ast.StarExpr)
	return isNode
}
