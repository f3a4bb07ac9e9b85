package pgcatalog

import (
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/value"
)

// driverFunctions returns the functions that drivers and connection pools call when they open or
// reuse a connection.
func driverFunctions() []*catalog.Function {
	name := argument(0, text)
	return []*catalog.Function{
		function("parse_ident", parseIdent(name), text),
		function("parse_ident", parseIdent(name, argument(1, truth)), text, truth),
	}
}

// parseIdent returns a call of parse_ident, which the function library provides only for catalog
// queries.
func parseIdent(args ...expr.Expr) expr.Expr {
	id := "parse_ident(text)"
	if len(args) > 1 {
		id = "parse_ident(text,bool)"
	}
	return &expr.Call{Fn: fn.Func(id), Args: args, T: value.ArrayOf(value.Of(text))}
}
