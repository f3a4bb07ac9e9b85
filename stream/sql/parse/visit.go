package parse

import (
	"reflect"

	"github.com/multigres/multigres/go/common/parser/ast"
)

// Visit calls visit for n and each node below it, in pre-order and in the order of their fields. It
// skips the children of a node for which visit returns false. It uses reflection because the
// grammar's Rewrite, which could do the same, has a function for each node type and adds a megabyte
// of code.
func Visit(n ast.Node, visit func(ast.Node) bool) {
	if IsNil(n) || !visit(n) {
		return
	}
	for _, c := range appendChildren(nil, n) {
		Visit(c, visit)
	}
}

// appendChildren appends the child nodes of n to out.
func appendChildren(out []ast.Node, n ast.Node) []ast.Node {
	// The columns of SET (a, b) = ... share one source. Visiting it for each would take time that is
	// exponential in the nesting of such statements.
	if ref, ok := n.(*ast.MultiAssignRef); ok && ref.Colno != 1 {
		return out
	}
	v := reflect.ValueOf(n).Elem()
	for i := range v.NumField() {
		if f := v.Field(i); f.CanInterface() {
			out = appendField(out, f)
		}
	}
	return out
}

func appendField(out []ast.Node, f reflect.Value) []ast.Node {
	switch f.Kind() {
	case reflect.Slice:
		for i := range f.Len() {
			out = appendField(out, f.Index(i))
		}
	case reflect.Interface, reflect.Pointer:
		if n, ok := f.Interface().(ast.Node); ok && !IsNil(n) {
			out = append(out, n)
		}
	}
	return out
}
