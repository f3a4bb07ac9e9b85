package parse

import (
	"reflect"

	"github.com/multigres/multigres/go/common/parser/ast"
)

// Visit calls see for n and each node below it, in the order of their fields, and goes no deeper
// where see returns false. The grammar's own Rewrite does this too, in a megabyte of code: a
// function for each kind of node.
func Visit(n ast.Node, see func(ast.Node) bool) {
	if IsNil(n) || !see(n) {
		return
	}
	for _, c := range appendChildren(nil, n) {
		Visit(c, see)
	}
}

// appendChildren appends the nodes that the fields of n hold.
func appendChildren(out []ast.Node, n ast.Node) []ast.Node {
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
