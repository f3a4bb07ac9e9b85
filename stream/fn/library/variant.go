package library

import (
	"strings"

	"weir/stream/fn"
	"weir/stream/value"
)

// Variant returns the variant of a function with the given prefix, or id if there is none. The
// variant of x op ANY (array) applies the variant of op.
func Variant(prefix string, id fn.Func) fn.Func {
	to := prefix + string(id)
	for _, over := range [...]string{AnyPrefix, AllPrefix} {
		if op, ok := strings.CutPrefix(string(id), over); ok {
			if to = over + prefix + op; library.has(fn.Func(to)) {
				return fn.Func(to)
			}
		}
	}
	name, _, _ := strings.Cut(to, "(")
	if library.byID[fn.Func(to)] != nil || library.variants[name] != nil && library.has(fn.Func(to)) {
		return fn.Func(to)
	}
	return id
}

// ResolveVariant is like Resolve, but selects among the variants with the given prefix.
func ResolveVariant(prefix, name string, args []value.Type) (
	id fn.Func, casts []value.Type, result value.Type, err error,
) {
	return resolve(prefix, name, args)
}

func (t *table) has(id fn.Func) bool {
	f, _ := t.find(id)
	return f != nil
}

// SetVariant is like Variant for set-returning functions.
func SetVariant(prefix string, id fn.SetFunc) fn.SetFunc {
	if to := fn.SetFunc(prefix) + id; setLibrary.byID[to] != nil {
		return to
	}
	return id
}

// SetColumns returns the output columns of a set-returning function.
func SetColumns(id fn.SetFunc) []fn.SetColumn {
	f := setLibrary.byID[id]
	args := make([]value.Type, len(f.Args))
	for i, k := range f.Args {
		args[i] = fn.PlainType(k)
	}
	return f.Columns(args)
}
