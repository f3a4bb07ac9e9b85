package pgcatalog

import (
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

// What drivers and their pools call when they connect, and between two users of a connection.
func forDrivers() []*catalog.Function {
	name, local := argument(0, text), argument(2, truth)
	return []*catalog.Function{
		function("set_config", call("||", call("||", call("||", textOf(mark), cast(local, text)),
			call("||", textOf(mark), name)),
			either(call("||", textOf(mark), argument(1, text)), textOf(""))), text, text, truth),
		function("parse_ident", parts(name), text),
		function("parse_ident", parts(name, argument(1, truth)), text, truth),
	}
}

// parts calls a function that the library keeps for catalogs.
func parts(args ...expr.Expr) expr.Expr {
	fn := "parse_ident(text)"
	if len(args) > 1 {
		fn = "parse_ident(text,bool)"
	}
	return &expr.Call{Fn: expr.Func(fn), Args: args, T: value.ArrayOf(value.Of(text))}
}
