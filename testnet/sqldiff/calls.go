package sqldiff

import (
	"slices"
	"sync"

	"weir/stream/fn/library"
	"weir/stream/value"
)

// functions lists the functions of Weir's library that PostgreSQL also has and that SQL calls by
// name.
var functions = sync.OnceValue(func() []library.Function {
	return slices.DeleteFunc(library.Catalog(), func(f library.Function) bool {
		return f.Own || f.Unnamed
	})
})

// unbounded lists the functions that are volatile, or whose results grow with a random argument.
var unbounded = []string{
	"random", "gen_random_uuid", "now", "generate_series", "factorial", "array_fill",
}

var kindTypes = map[value.Kind]string{
	value.Bool: "bool", value.Int2: "int", value.Int4: "int", value.Int8: "big", value.Numeric: "num",
	value.Float4: "float", value.Float8: "float", value.Text: "text", value.Bytea: "bytea",
	value.Date: "date", value.Time: "time", value.Timestamp: "ts", value.TimestampTZ: "tstz",
	value.Interval: "interval", value.UUID: "uuid", value.JSONB: "jsonb",
}

// argumentType maps a type to the grammar's, or returns nil if the grammar lacks it. Polymorphic
// arguments become integers.
func argumentType(t value.Type) *sqlType {
	switch {
	case t.Kind == value.Null:
		return types["int"]
	case t.Kind.Ranged():
		return types[t.Kind.String()]
	case t.Kind == value.Array && t.Elem == value.Text:
		return types["texts"]
	case t.Kind == value.Array && (t.Elem == value.Null || t.Elem == value.Int4):
		return types["ints"]
	}
	return types[kindTypes[t.Kind]]
}

// call generates a query that calls a library function with literal arguments.
func (g *generator) call(e *env) *node {
	f := pick(g, functions())
	form := pick(g, f.Forms)
	if slices.Contains(unbounded, f.Name) ||
		slices.ContainsFunc(form.Args, func(t value.Type) bool { return argumentType(t) == nil }) {
		return nil
	}
	varying := 0 // index of the aggregate's argument that varies between rows
	if form.Ordered {
		varying = len(form.Args) - 1
	}
	argument := func(i int) *node {
		one := *e
		one.typ = argumentType(form.Args[i])
		if f.Kind == library.Aggregate && i == varying {
			return sequence(text("(ARRAY["), list(4, func(int) *node { return g.expand("constant", &one) }),
				text("])[n]"))
		}
		return g.literal(&one)
	}
	direct := len(form.Args)
	tail := text("")
	switch {
	case form.Ordered:
		direct--
		tail = sequence(text(" WITHIN GROUP (ORDER BY "), argument(direct), text(")"))
	case f.Kind == library.Window:
		tail = text(" OVER (ORDER BY n)")
	}
	n := sequence(text("SELECT "+f.Name+"("), list(direct, argument), text(")"), tail)
	if f.Kind == library.Aggregate || f.Kind == library.Window {
		n.children = append(n.children, text(" FROM generate_series(1, 4) n"))
	}
	return n
}
