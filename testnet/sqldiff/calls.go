package sqldiff

import (
	"slices"
	"sync"

	"weir/stream/fn/library"
	"weir/stream/value"
)

// functions are those of Weir's library that PostgreSQL has too, and that SQL calls by name.
var functions = sync.OnceValue(func() []library.Function {
	return slices.DeleteFunc(library.Catalog(), func(f library.Function) bool {
		return f.Own || f.Unnamed
	})
})

// unbounded are functions whose results depend on the moment, or grow with a random argument.
var unbounded = []string{
	"random", "gen_random_uuid", "now", "generate_series", "factorial", "array_fill",
}

var kindTypes = map[value.Kind]string{
	value.Bool: "bool", value.Int2: "int", value.Int4: "int", value.Int8: "big", value.Numeric: "num",
	value.Float4: "float", value.Float8: "float", value.Text: "text", value.Bytea: "bytea",
	value.Date: "date", value.Time: "time", value.Timestamp: "ts", value.TimestampTZ: "tstz",
	value.Interval: "interval", value.UUID: "uuid", value.JSONB: "jsonb",
}

// argumentType returns nil for a type that the grammar does not have. Polymorphic arguments are
// integers.
func argumentType(t value.Type) *sqlType {
	switch {
	case t.Kind == value.Null:
		return types["int"]
	case t.Kind == value.Array && t.Elem == value.Text:
		return types["texts"]
	case t.Kind == value.Array && (t.Elem == value.Null || t.Elem == value.Int4):
		return types["ints"]
	}
	return types[kindTypes[t.Kind]]
}

// call is a query that calls a function of the library on literals.
func (g *generator) call(e *env) *node {
	f := pick(g, functions())
	form := pick(g, f.Forms)
	if slices.Contains(unbounded, f.Name) ||
		slices.ContainsFunc(form.Args, func(t value.Type) bool { return argumentType(t) == nil }) {
		return nil
	}
	if f.Name == "to_char" && form.Args[0].Kind == value.Interval {
		return nil // negative ones are padded differently; the grammar has the others
	}
	varying := 0 // the argument of an aggregate that differs from row to row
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
