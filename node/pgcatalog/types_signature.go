package pgcatalog

import (
	"strings"

	"weir/stream/fn/library"
)

// Arguments formats the argument list of a function signature.
func Arguments(s library.Signature) string {
	names := make([]string, len(s.Args))
	for i, a := range s.Args {
		names[i] = typeName(a)
	}
	last := len(names) - 1
	if s.Variadic {
		names[last] = "VARIADIC " + names[last] + "[]"
	}
	if s.Ordered {
		return strings.TrimPrefix(strings.Join(names[:last], ", ")+" ORDER BY "+names[last], " ")
	}
	return strings.Join(names, ", ")
}

// resultType formats the result type of a function signature.
func resultType(s library.Signature) string {
	if len(s.Columns) == 0 {
		return typeName(s.Result)
	}
	names := make([]string, len(s.Columns))
	for i, c := range s.Columns {
		names[i] = c.Name + " " + typeName(c.Type)
	}
	if len(names) == 1 {
		return "SETOF " + typeName(s.Columns[0].Type)
	}
	return "TABLE(" + strings.Join(names, ", ") + ")"
}
