package nested

import (
	"weir/stream/fn"
	"weir/stream/value"
)

var (
	errNullJSON  = value.Errorf("22004", "JSON value must not be null")
	errTreatment = value.Errorf(value.StateBadParameter, "null_value_treatment must be "+
		`"delete_key", "return_target", "use_json_null", or "raise_exception"`)
)

// laxFunctions returns jsonb_set_lax, which lets the caller choose how a NULL new value is treated.
func laxFunctions() []*fn.Form {
	j := value.JSONB
	args := []fn.Shape{j, fn.ArrayOf(value.Text), j, value.Bool, value.Text}
	var fs []*fn.Form
	for n := 3; n <= len(args); n++ {
		fs = append(fs, fn.Define("jsonb_set_lax", j, setLax, args[:n]...).Callable().Added(2).
			Describe(
				"Behaves like `jsonb_set`. The fifth argument specifies how to treat a NULL new value: "+
					"`use_json_null`, `delete_key`, `return_target` or `raise_exception`.",
				`jsonb_set_lax('{"a": 1}', '{a}', NULL)`, `{"a": null}`).
			Example(`jsonb_set_lax('{"a": 1, "b": 2}', '{b}', NULL, true, 'delete_key')`, `{"a": 1}`))
	}
	return fs
}

func setLax(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	create, treatment := true, "use_json_null"
	if a[0].IsNull() || a[1].IsNull() || len(a) > 3 && a[3].IsNull() {
		return value.NullDatum, nil
	}
	if len(a) > 3 {
		create = a[3].Bool()
	}
	if len(a) > 4 {
		if a[4].IsNull() {
			return value.NullDatum, errTreatment
		}
		treatment = a[4].S
	}
	edit := &pathEdit{change: pathSet, path: value.ArrayElems(a[1]), create: create}
	switch {
	case !a[2].IsNull():
		edit.with = value.ReadJSON(a[2].S)
	case treatment == "raise_exception":
		return value.NullDatum, errNullJSON
	case treatment == "use_json_null":
		edit.with = value.ReadJSON("null")
	case treatment == "delete_key":
		return editJSON(x, a[0], "delete", &pathEdit{change: pathDelete, path: edit.path})
	case treatment == "return_target":
		return a[0], nil
	default:
		return value.NullDatum, errTreatment
	}
	return editJSON(x, a[0], "set", edit)
}
