package library

import (
	"slices"
	"strings"

	"weir/stream/fn"
	"weir/stream/value"
)

// rounding lists the functions whose numeric results protocol versions 1 to 3 round to 38 digits,
// or cannot represent.
var rounding = strings.Fields(`add sub mul div quotient round trunc sqrt exp ln log log10 power gcd
	lcm factorial to_number extract`)

// rounds reports whether f behaves differently with fn.Context.Wide.
func rounds(f *fn.Form) bool {
	if len(f.Args) == 0 {
		return false
	}
	arg, result := fn.ElemOf(f.Args[0]), fn.ElemOf(f.Result)
	switch name := fn.Original(f.Name); {
	case result == value.Numeric && slices.Contains(rounding, name):
		return len(f.Args) > 1 || name != "round" && name != "trunc"
	case name == fn.CastName && arg != value.Text:
		return result == value.Numeric && arg.Class() == value.ClassFloat ||
			arg == value.JSONB && (result == value.Numeric || result.IsInteger())
	case name == fn.CastName || strings.HasPrefix(name, "read_array_"):
		return result == value.Numeric || result == value.JSONB || result == value.Record
	case name == "to_jsonb" || name == "wide_jsonb":
		return arg == value.Text || arg == value.Record
	default:
		return name == "to_char" && arg == value.Numeric
	}
}

// wideForms returns the functions that are called with fn.Context.Wide, by their IDs.
func wideForms(byID map[fn.Func]*fn.Form) map[fn.Func]*fn.Form {
	out := map[fn.Func]*fn.Form{}
	//weir:unordered the result is a map
	for id, f := range byID {
		if rounds(f) {
			out[id+fn.WideSuffix] = f.Widened()
		}
	}
	return out
}

// Wide returns the function that protocol version 4 calls in place of id, whose result has type t.
// It is id itself unless that rounds numerics to 38 digits.
func Wide(id fn.Func, t value.Type) fn.Func {
	if library.wide[id+fn.WideSuffix] == nil || t.HoldsRows() && !t.HoldsNumbers() {
		return id
	}
	return id + fn.WideSuffix
}

// WideSet is like Wide for set-returning functions.
func WideSet(id fn.SetFunc) fn.SetFunc {
	if setLibrary.byID[id+fn.WideSuffix] == nil {
		return id
	}
	return id + fn.WideSuffix
}

// wideSets returns the set-returning functions that round without fn.Context.Wide.
func wideSets() []*fn.SetForm {
	return slices.DeleteFunc(seriesFunctions(),
		func(f *fn.SetForm) bool { return f.Args[0] != value.Numeric })
}
