package nested

import (
	"weir/stream/fn"
	"weir/stream/jsonpath"
	"weir/stream/value"
)

// The names of the functions that return an array unchanged if it has a certain shape. The binder
// applies them to the arguments of functions that read only the elements.
const (
	OneDimension = "one_dimension"
	TwoColumns   = "two_columns" // also accepts one dimension
)

// BalancedPath names the function that returns a JSON path unchanged, unless one of its regular
// expressions is invalid.
const BalancedPath = "balanced_path"

var (
	errSubscripts = value.Errorf("2202E", "wrong number of array subscripts")
	errNotPairs   = value.Errorf("2202E", "array must have two columns")
)

func shapeChecks() []*fn.Form {
	texts := fn.ArrayOf(value.Text)
	forms := []*fn.Form{
		fn.Define(TwoColumns, texts, twoColumns, texts),
		fn.Define(BalancedPath, value.Text, balancedPath, value.Text).Costs(pathWork),
	}
	for _, k := range fn.ScalarKinds() {
		forms = append(forms, fn.Define(OneDimension, fn.ArrayOf(k), oneDimension, fn.ArrayOf(k)))
	}
	return fn.Variants(fn.CheckedVariant, forms)
}

func oneDimension(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	if len(dimsOf(a[0])) > 1 {
		return value.NullDatum, errSubscripts
	}
	return a[0], nil
}

func twoColumns(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	switch dims := dimsOf(a[0]); {
	case len(dims) != 2:
		return oneDimension(x, a)
	case dims[1].Len != 2:
		return value.NullDatum, errNotPairs
	}
	return a[0], nil
}

func balancedPath(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	if jsonpath.MayBeUnbalanced(a[0].S) {
		if _, err := jsonpath.ParseBalanced(a[0].S); err != nil {
			return value.NullDatum, err
		}
	}
	return a[0], nil
}
