package nested

import "weir/stream/value"

import (
	"weir/stream/fn"
)

// jsonSets returns the set-returning functions of jsonb.
func jsonSets() []*fn.SetForm {
	j, t := value.JSONB, value.Text
	var fs []*fn.SetForm
	for _, asText := range []bool{false, true} {
		suffix, ret, quote := "", j, `"`
		if asText {
			suffix, ret, quote = "_text", t, ""
		}
		foo, bar := quote+"foo"+quote, quote+"bar"+quote
		elements := fn.SetForm{
			Name: "jsonb_array_elements" + suffix, Args: []fn.Shape{j},
			Columns: fn.OneColumn("value", value.Of(ret)),
			Rows: func(_ *fn.Context, a []value.Datum, emit func([]value.Datum)) *value.Error {
				return emitElements(a[0], asText, emit)
			},
		}
		each := fn.SetForm{
			Name: "jsonb_each" + suffix, Args: []fn.Shape{j},
			Columns: func([]value.Type) []fn.SetColumn {
				return []fn.SetColumn{
					{Name: "key", Type: value.Of(t)}, {Name: "value", Type: value.Of(ret)},
				}
			},
			Rows: func(_ *fn.Context, a []value.Datum, emit func([]value.Datum)) *value.Error {
				tree := value.ReadJSON(a[0].S)
				if tree.Kind != value.JSONObject {
					return badJSON("cannot call jsonb_each" + suffix + " on a non-object")
				}
				for i, k := range tree.Keys {
					d, _ := jsonAs(tree.Elems[i], true, asText)
					emit([]value.Datum{value.NewText(k), d})
				}
				return nil
			},
		}
		fs = append(fs,
			elements.Describe("Expands a JSON array into a set of "+ret.String()+" values.",
				elements.Name+`('["foo", "bar"]')`, foo+"\n"+bar),
			each.Describe("Expands a JSON object into rows of a key and a "+ret.String()+" value.",
				"SELECT * FROM "+each.Name+`('{"a": "foo", "b": "bar"}')`, "a|"+foo+"\nb|"+bar))
	}
	keys := fn.SetForm{
		Name: "jsonb_object_keys", Args: []fn.Shape{j},
		Columns: fn.OneColumn("jsonb_object_keys", value.Of(t)),
		Rows: func(_ *fn.Context, a []value.Datum, emit func([]value.Datum)) *value.Error {
			tree := value.ReadJSON(a[0].S)
			switch {
			case tree.Kind == value.JSONArray:
				return badJSON("cannot call jsonb_object_keys on an array")
			case tree.Kind != value.JSONObject:
				return badJSON("cannot call jsonb_object_keys on a scalar")
			}
			for _, k := range tree.Keys {
				emit([]value.Datum{value.NewText(k)})
			}
			return nil
		},
	}
	return append(fs, keys.Describe("Returns the set of keys of a JSON object.",
		`jsonb_object_keys('{"f1": "abc", "f2": 1}')`, "f1\nf2"))
}

func emitElements(d value.Datum, asText bool, emit func([]value.Datum)) *value.Error {
	tree := value.ReadJSON(d.S)
	switch {
	case tree.Kind == value.JSONObject:
		return badJSON("cannot extract elements from an object")
	case tree.Kind != value.JSONArray:
		return badJSON("cannot extract elements from a scalar")
	}
	for _, e := range tree.Elems {
		d, _ := jsonAs(e, true, asText)
		emit([]value.Datum{d})
	}
	return nil
}
