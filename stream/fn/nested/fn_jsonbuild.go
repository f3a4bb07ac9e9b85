package nested

import "weir/stream/value"

import (
	"weir/stream/fn"
	"weir/stream/fn/texts"
)

// jsonBuilders returns the functions that build jsonb from SQL values.
func jsonBuilders() []*fn.Form {
	j, t := value.JSONB, value.Text
	fs := []*fn.Form{
		fn.Define("jsonb_build_array", j, buildArray).Callable(),
		fn.Define("jsonb_build_array", j, buildArray, t).Callable().AnyKind().
			Describe("Builds a JSON array from its arguments.",
				"jsonb_build_array(1, 2, 'foo', NULL)", `[1, 2, "foo", null]`),
		fn.Define("jsonb_build_object", j, buildObject).Callable(),
		fn.Define("jsonb_build_object", j, buildObject, t).Callable().AnyKind().
			Describe("Builds a JSON object from alternating keys and values.",
				"jsonb_build_object('foo', 1, 'bar', ARRAY[1, 2])", `{"bar": [1, 2], "foo": 1}`),
		fn.Define("jsonb_object", j, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return pairsObject(x, value.ArrayElems(a[0]))
		}, fn.ArrayOf(t)).
			Describe("Builds a JSON object from an array of alternating keys and values, or from separate "+
				"arrays of keys and values. The values become strings.",
				"jsonb_object('{a,1,b,def}')", `{"a": "1", "b": "def"}`).
			Example("jsonb_object('{a,b}', '{1,2}')", `{"a": "1", "b": "2"}`),
		fn.Define("jsonb_object", j, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			keys, vals := value.ArrayElems(a[0]), value.ArrayElems(a[1])
			if len(keys) != len(vals) {
				return value.NullDatum, &value.Error{
					SQLState: "2202E", Msg: "mismatched array dimensions",
				}
			}
			var pairs []value.Datum
			for i := range keys {
				pairs = append(pairs, keys[i], vals[i])
			}
			return pairsObject(x, pairs)
		}, fn.ArrayOf(t), fn.ArrayOf(t)),
	}
	for _, k := range fn.AllShapes() {
		fs = append(fs,
			fn.Define("to_jsonb", j, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				return jsonResult(x, JSONOf(a[0]))
			}, k).
				Describe("Converts a value to jsonb; arrays become JSON arrays, and records become objects.",
					"to_jsonb(ARRAY[1, 2])", "[1, 2]").
				Example(`to_jsonb('Fred said "Hi."'::text)`, `"Fred said \"Hi.\""`))
	}
	return fs
}

func buildArray(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	out := value.JSON{Kind: value.JSONArray}
	for _, d := range a {
		out.Elems = append(out.Elems, JSONOf(d))
	}
	return jsonResult(x, out)
}

func buildObject(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	if len(a)%2 != 0 {
		return value.NullDatum, badJSON("argument list must have even number of elements")
	}
	var keys []string
	var elems []value.JSON
	for i := 0; i < len(a); i += 2 {
		if a[i].IsNull() {
			return value.NullDatum, value.Errorf(value.StateBadParameter,
				"argument %d: key must not be null", i+1)
		}
		if k := JSONOf(a[i]).Kind; k >= value.JSONArray {
			return value.NullDatum, badJSON("key value must be scalar, not array, composite, or json")
		}
		key := texts.TextOf(a[i])
		if a[i].Kind == value.JSONB {
			return value.NullDatum, badJSON("key value must be scalar, not array, composite, or json")
		}
		if a[i].Kind == value.Timestamp || a[i].Kind == value.TimestampTZ {
			key = JSONOf(a[i]).Str
		}
		keys, elems = append(keys, key), append(elems, JSONOf(a[i+1]))
	}
	return jsonResult(x, value.NewJSONObject(keys, elems))
}

// pairsObject builds an object from alternating keys and values, all of them texts.
func pairsObject(x *fn.Context, pairs []value.Datum) (value.Datum, *value.Error) {
	if len(pairs)%2 != 0 {
		return value.NullDatum, &value.Error{
			SQLState: "2202E", Msg: "array must have even number of elements",
		}
	}
	var keys []string
	var elems []value.JSON
	for i := 0; i < len(pairs); i += 2 {
		if pairs[i].IsNull() {
			return value.NullDatum, &value.Error{
				SQLState: "22004", Msg: "null value not allowed for object key",
			}
		}
		keys, elems = append(keys, pairs[i].S), append(elems, JSONOf(pairs[i+1]))
	}
	return jsonResult(x, value.NewJSONObject(keys, elems))
}
