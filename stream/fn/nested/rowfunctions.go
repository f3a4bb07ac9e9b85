package nested

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// rowFunctions returns the functions that are specific to records: IS NULL and IS NOT NULL, which
// test the fields, and the conversions to JSON, which need the field names.
func rowFunctions() []*fn.Form {
	test := func(name string, want bool) *fn.Form {
		return fn.Define(name, value.Bool,
			func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				if a[0].IsNull() {
					return value.NewBool(!want), nil
				}
				return value.NewBool(!value.RecordHas(a[0], want)), nil
			}, value.Record).Callable().Safe()
	}
	toJSON := func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		return jsonResult(x, JSONOfRecord(x.In[0], a[0]))
	}
	return []*fn.Form{
		test("row_is_null", false).As("%s IS NULL").In(fn.TopicComparisons).
			Describe("Tests whether all fields of a record are NULL.", "ROW(NULL, NULL) IS NULL", "t"),
		test("row_is_not_null", true).As("%s IS NOT NULL").In(fn.TopicComparisons).
			Describe("Tests whether no field of a record is NULL.", "ROW(1, NULL) IS NOT NULL", "f"),
		fn.Define("to_jsonb", value.JSONB, toJSON, value.Record).Typed(),
		fn.Define("to_jsonb", value.JSONB, exactJSONB, fn.Rows).Typed().Costs(convertWork),
		fn.Define("row_to_json", value.JSONB, toJSON, value.Record).Typed().
			Describe("Converts a record to an object, which is returned as json.",
				"row_to_json(ROW(1, 'foo'))", `{"f1":1,"f2":"foo"}`),
	}
}

// JSONOfRecord converts a record to a JSON object keyed by field name. If names repeat, the last
// field wins.
func JSONOfRecord(t value.Type, d value.Datum) value.JSON { return jsonOfRecord(t, d, false) }

func jsonOfRecord(t value.Type, d value.Datum, wide bool) value.JSON {
	var keys []string
	var elems []value.JSON
	values, i := value.RecordValues(d), 0
	for f := range t.EachField() {
		j := jsonOf(values[i], wide)
		if f.Type.IsJSON() && !values[i].IsNull() {
			text, _ := value.ParseWideJSON(values[i].S) // a json value is always valid
			j = value.ReadJSON(text)
		}
		if f.Type.Kind == value.Record && !values[i].IsNull() {
			j = jsonOfRecord(f.Type, values[i], wide)
		}
		keys, elems = append(keys, f.Name), append(elems, j)
		i++
	}
	return value.NewJSONObject(keys, elems)
}
