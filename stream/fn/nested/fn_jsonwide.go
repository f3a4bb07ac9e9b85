package nested

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// Protocol version 1 rounds jsonb numbers that have too many digits for a numeric, stores those
// that are too large as strings, and parses only one-dimensional arrays. The functions in this file
// behave like PostgreSQL instead. Wide maps the old functions to them.

// wideFunctions returns the replacement functions, which can be looked up only by ID.
func wideFunctions() []*fn.Form {
	j := value.JSONB
	fs := []*fn.Form{
		fn.Define("wide_jsonb", j, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return value.ParseWide(a[0].S, value.Of(value.JSONB))
		}, value.Text),
		fn.Define("wide_jsonb", j, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return jsonResult(x, jsonOfRecord(x.In[0], a[0], true))
		}, value.Record).Typed(),
	}
	for _, k := range floatShapes() {
		fs = append(fs,
			fn.Define("wide_jsonb", j, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				return jsonResult(x, jsonOf(a[0], true))
			}, k))
	}
	for _, k := range fn.ScalarKinds() {
		fs = append(fs, fn.Define(readArrayOf(k), fn.ArrayOf(k),
			func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				if err := x.CheckInput(a[0].S); err != nil {
					return value.NullDatum, err
				}
				return x.Parse(a[0].S, value.ParseWide)
			}, value.Text))
	}
	for _, f := range fs {
		f.Hidden = true
	}
	return fs
}

// readArrayOf returns the name of the cast from text to an array with any number of dimensions.
func readArrayOf(k fn.Shape) string { return "read_array_" + k.String() }

func floatShapes() []fn.Shape {
	return []fn.Shape{
		value.Float4, value.Float8, fn.ArrayOf(value.Float4), fn.ArrayOf(value.Float8),
	}
}

// Wide returns the replacement for a function that has one of these limitations, and any other ID
// unchanged.
func Wide(id fn.Func) fn.Func {
	if to, ok := wideInstead[id]; ok {
		return to
	}
	return id
}

var wideInstead = func() map[fn.Func]fn.Func {
	out := map[fn.Func]fn.Func{
		"cast(text):jsonb": "wide_jsonb(text)", "row_to_json(record)": "wide_jsonb(record)",
	}
	for _, k := range append(floatShapes(), value.Record) {
		from, to := fn.Form{Name: "to_jsonb"}, fn.Form{Name: "wide_jsonb"}
		out[from.ID([]fn.Shape{k})] = to.ID([]fn.Shape{k})
	}
	for _, k := range fn.ScalarKinds() {
		to := fn.Form{Name: readArrayOf(k)}
		out[fn.CastID(value.Text, fn.ArrayOf(k))] = to.ID([]fn.Shape{value.Text})
	}
	return out
}()
