package library

import (
	"cmp"
	"slices"
	"strings"

	"weir/stream/fn/aggregates"
	"weir/stream/value"
)

// ApproxCount is the name of approx_count_distinct, which is evaluated exactly as count(DISTINCT
// x).
const ApproxCount = "approx_count_distinct"

// AggregateNamed returns the aggregate function with the given SQL name, or nil if there is none.
func AggregateNamed(name string) *aggregates.Function {
	if name == ApproxCount {
		name = "count"
	}
	return cmp.Or(aggregates.ByName(name), aggregates.Forecast(name))
}

// AggregateCall is the result of resolving a call of an aggregate function.
type AggregateCall struct {
	Func   aggregates.ID
	Casts  []value.Type // the type to which each argument must be cast
	Result value.Type
}

// ResolveAggregate selects the overload of an aggregate function for the given argument types.
// Untyped literals have the kind Null. With WITHIN GROUP, the ordered argument is last. It fails
// with SQLSTATE 42883 if no overload matches, or with 42725 if all arguments are untyped and the
// call is ambiguous.
func ResolveAggregate(name string, args []value.Type) (AggregateCall, *value.Error) {
	f := AggregateNamed(name)
	if f == nil {
		return AggregateCall{}, NoFunction(name, args)
	}
	if name == ApproxCount { // errors report it as count
		name = f.Name
	}
	return resolveAggregate(f, name, args)
}

// FitAggregate is like ResolveAggregate for a function that has already been looked up.
func FitAggregate(f *aggregates.Function, args []value.Type) (AggregateCall, *value.Error) {
	return resolveAggregate(f, f.Name, args)
}

// FitUnpacked is like FitAggregate for the arguments as they are written in SQL, before the binder
// packs them.
func FitUnpacked(f *aggregates.Function, args []value.Type) (AggregateCall, *value.Error) {
	written := *f
	written.Forms = slices.Clone(writtenForms(f))
	for i := range written.Forms {
		if form := &written.Forms[i]; form.Variadic && len(args) > len(form.Args) {
			last := form.Args[len(form.Args)-1:]
			form.Args = slices.Concat(form.Args, slices.Repeat(last, len(args)-len(form.Args)))
		}
	}
	return FitAggregate(&written, args)
}

func writtenForms(f *aggregates.Function) []aggregates.Form {
	if f.Unpacked != nil {
		return f.Unpacked
	}
	return f.Forms
}

func resolveAggregate(
	f *aggregates.Function, name string, args []value.Type,
) (AggregateCall, *value.Error) {
	var best *aggregates.Form
	exact, found := -1, 0
	for i := range f.Forms {
		n := fits(f.Forms[i].Args, args)
		if n >= 0 {
			found++
		}
		if n > exact {
			best, exact = &f.Forms[i], n
		}
	}
	switch {
	case best == nil:
		return AggregateCall{}, NoFunction(name, args)
	case exact == 0 && found > 1 && best.Args[0] != value.Text && allUntyped(args):
		return AggregateCall{}, value.Errorf(value.StateAmbiguous, "function %s is not unique",
			formatCall(name, args))
	}
	return aggregateCall(f, best, args)
}

// fits returns the number of arguments that match want exactly, or -1 if they do not match even
// with implicit casts.
func fits(want []value.Kind, args []value.Type) int {
	if len(args) != len(want) {
		return -1
	}
	n := 0
	for i, a := range args {
		switch {
		case want[i] == aggregates.Any || a.Kind == want[i]:
			n++
		case a.Kind != value.Null && !ImplicitlyCastable(a, value.Of(want[i])):
			return -1
		}
	}
	return n
}

func aggregateCall(
	f *aggregates.Function, form *aggregates.Form, args []value.Type,
) (AggregateCall, *value.Error) {
	call := AggregateCall{Func: f.ID, Casts: make([]value.Type, len(args))}
	for i, a := range args {
		call.Casts[i] = a
		switch want := form.Args[i]; {
		case want == aggregates.Any && a.Kind == value.Null:
			call.Casts[i] = value.Of(value.Text)
		case want != aggregates.Any && a.Kind != want:
			call.Casts[i] = value.Of(want)
		}
	}
	like := call.Casts[0] // the argument that determines a polymorphic result type
	if f.WithinGroup {
		like = call.Casts[len(args)-1]
	}
	switch {
	case form.Array && like.Kind == value.Array: // the result has one more dimension
		call.Result = like
	case form.Array:
		call.Result = value.ArrayOf(like)
	case form.Result == aggregates.Any:
		call.Result = like
	default:
		call.Result = value.Of(form.Result)
	}
	return call, nil
}

func allUntyped(args []value.Type) bool {
	for _, a := range args {
		if a.Kind != value.Null {
			return false
		}
	}
	return true
}

// NoFunction returns the error for a call that matches no function.
func NoFunction(name string, args []value.Type) *value.Error {
	return value.Errorf(value.StateUndefined, "function %s does not exist", formatCall(name, args))
}

// formatCall formats a call for error messages.
func formatCall(name string, args []value.Type) string {
	list := make([]string, len(args))
	for i, a := range args {
		list[i] = a.String()
	}
	return name + "(" + strings.Join(list, ", ") + ")"
}
