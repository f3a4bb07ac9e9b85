package library

import (
	"slices"
	"strings"

	"weir/stream/fn"
	"weir/stream/value"
)

// VariadicPrefix marks a function that takes its variadic arguments as an array:
// "variadic.concat_ws(text,int4[])" is concat_ws(text, VARIADIC int4[]).
const VariadicPrefix = "variadic."

// ResolveVariadic is like Resolve for a call of the form f(x, VARIADIC array).
func ResolveVariadic(name string, args []value.Type) (
	id fn.Func, casts []value.Type, result value.Type, err error,
) {
	return ResolveVariadicVariant("", name, args)
}

// ResolveVariadicVariant is like ResolveVariadic, but selects among the variants with the given
// prefix.
func ResolveVariadicVariant(prefix, name string, args []value.Type) (
	id fn.Func, casts []value.Type, result value.Type, err error,
) {
	last := len(args) - 1
	array := args[last]
	switch array.Kind {
	case value.Array:
	case value.Null:
		array = value.ArrayOf(value.Of(value.Text))
	default:
		return "", nil, result, value.Errorf(value.StateMismatch, "VARIADIC argument must be an array")
	}
	own, _ := library.meant(name, len(args))
	if fn.Original(own) != own || !takesElements(library.named(prefix+own)) {
		return "", nil, result, NoFunction(name, args)
	}
	one := append(slices.Clone(args[:last]), array.ElemType())
	base, casts, result, err := resolve(prefix, name, one)
	if err != nil {
		return "", nil, result, err
	}
	casts[last] = value.ArrayOf(casts[last])
	shapes := make([]fn.Shape, len(casts))
	for i, t := range casts {
		shapes[i] = fn.ShapeOf(t)
	}
	own, _, _ = strings.Cut(string(base), "(")
	return (&fn.Form{Name: VariadicPrefix + own}).ID(shapes), casts, result, nil
}

// takesElements reports whether PostgreSQL allows VARIADIC in calls of a function. It does not for
// greatest and least, which it treats as syntax rather than functions.
func takesElements(forms []*fn.Form) bool {
	return slices.ContainsFunc(forms, func(f *fn.Form) bool {
		return f.Variadic && (f.Hidden || !f.Unnamed) && f.Name != "greatest" && f.Name != "least"
	})
}

// ofElements constructs the VARIADIC form of a function, which expands its array argument and calls
// the base function.
func (t *table) ofElements(name string, shapes []fn.Shape) *fn.Form {
	of, ok := strings.CutPrefix(name, VariadicPrefix)
	last := len(shapes) - 1
	if !ok || !fn.IsArray(shapes[last]) || !takesElements(t.named(of)) {
		return nil
	}
	one := append(slices.Clone(shapes[:last]), fn.ElemOf(shapes[last]))
	for _, base := range t.named(of) {
		if base.Variadic && base.Accepts(one) {
			f := fn.Define(name, base.Result, elementsScalar(base), shapes...)
			f.Total, f.Work = base.Total, fn.Work{Bytes: 64, Steps: base.Work != fn.Work{}}
			f.NeedsTypes = base.NeedsTypes
			return f.Callable()
		}
	}
	return nil
}

func elementsScalar(base *fn.Form) fn.Scalar {
	return func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		last := len(a) - 1
		args := slices.Clone(a[:last])
		switch {
		case !a[last].IsNull():
			args = append(args, value.ArrayElems(a[last])...)
		case base.Name != "format": // format treats a NULL array as no arguments
			return value.NullDatum, nil
		}
		if !base.Nullable && slices.ContainsFunc(args, value.Datum.IsNull) {
			return value.NullDatum, nil
		}
		if err := x.Inner(base, args); err != nil {
			return value.NullDatum, err
		}
		if in := x.In; base.NeedsTypes {
			elems := slices.Repeat([]value.Type{in[last].ElemType()}, len(args)-last)
			x.In = slices.Concat(in[:last], elems)
			defer func() { x.In = in }()
		}
		return base.Scalar(x, args)
	}
}
