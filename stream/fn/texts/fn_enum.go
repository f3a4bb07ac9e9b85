package texts

import (
	"slices"

	"weir/stream/fn"
	"weir/stream/value"
)

// The functions that the binder uses for enums.
const (
	// EnumLabel implements a cast to an enum.
	EnumLabel fn.Func = "enum_label(text,text[],text)"
	// EnumRanks replaces each element of an array with its position among the labels.
	EnumRanks fn.Func = "enum_ranks(text[],text[])"
	// EnumLabels is a placeholder, in the plan of a plain view, for the labels of the enum with the
	// given number. Each use of the view replaces it with the enum's current labels.
	EnumLabels fn.Func = "enum_labels(int4)"
)

// enumFunctions returns the functions that implement casts and comparisons of enums.
func enumFunctions() []*fn.Form {
	list := fn.ArrayOf(value.Text)
	forms := []*fn.Form{
		fn.Define("enum_label", value.Text, enumLabel, value.Text, list, value.Text),
		fn.Define("enum_ranks", fn.ArrayOf(value.Int4), enumRanks, list, list),
		fn.Define("enum_labels", list, enumLabels, value.Int4),
	}
	for _, f := range forms {
		f.Hidden = true
	}
	return forms
}

func enumRanks(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	positions := map[string]value.Datum{}
	for i, label := range value.ArrayElems(a[1]) {
		positions[label.S] = value.NewInt4(int32(i + 1))
	}
	elems := value.ArrayElems(a[0])
	for i, d := range elems {
		if d.IsNull() {
			continue
		}
		if elems[i] = positions[d.S]; elems[i].IsNull() {
			return value.NullDatum, value.Errorf(value.StateBadText, "invalid input value for enum: %q", d.S)
		}
	}
	return value.NewShapedArray(value.Of(value.Int4), value.ArrayDims(a[0]), elems), nil
}

// enumLabels always fails, so that constant folding leaves the call in place.
func enumLabels(*fn.Context, []value.Datum) (value.Datum, *value.Error) {
	return value.NullDatum, value.Errorf(value.StateUnsupported, "labels are not known here")
}

// enumLabel returns its first argument if that is one of the labels in the second. The third
// argument is the name of the enum, for the error message.
func enumLabel(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	if slices.ContainsFunc(value.ArrayElems(a[1]), func(d value.Datum) bool { return d.S == a[0].S }) {
		return a[0], nil
	}
	return value.NullDatum, value.Errorf(value.StateBadText, "invalid input value for enum %s: %q",
		a[2].S, a[0].S)
}
