package nested

import (
	"slices"
	"strings"

	"weir/stream/fn"
	"weir/stream/value"
)

// jsonAccess returns the operators and functions that extract or test parts of a jsonb value.
func jsonAccess() []*fn.Form {
	json := jsonAccessors{
		member: "jsonb_object_field", arrow: "->", path: "jsonb_path_get", hash: "#>",
		extract: "jsonb_extract_path", result: value.JSONB, foo: `"foo"`,
	}
	text := jsonAccessors{
		member: "jsonb_object_field_text", arrow: "->>", path: "jsonb_path_get_text", hash: "#>>",
		extract: "jsonb_extract_path_text", result: value.Text, foo: "foo",
	}
	return slices.Concat(json.functions(), text.functions(), jsonTests())
}

// jsonAccessors holds the names of one set of extraction functions: those that return jsonb, or
// those that return text.
type jsonAccessors struct {
	member, arrow, path, hash, extract string
	result                             fn.Shape
	foo                                string // how the JSON string "foo" appears in example results
}

func (f *jsonAccessors) functions() []*fn.Form {
	j, t, i4, ta := value.JSONB, value.Text, value.Int4, fn.ArrayOf(value.Text)
	asText, as := f.result == t, ", as "+f.result.String()+"."
	follow := func(a []value.Datum, path []value.Datum) (value.Datum, *value.Error) {
		doc := []byte(a[0].S)
		for n := 0; n < fewKeys && len(path) > 0 && doc[0] == '{' && !path[0].IsNull(); n++ {
			if doc, path = value.JSONMember(doc, []byte(path[0].S)), path[1:]; doc == nil {
				return value.NullDatum, nil
			}
		}
		found, ok := jsonFollow(value.ReadJSON(string(doc)), path)
		return jsonAs(found, ok, asText)
	}
	return []*fn.Form{
		fn.Define(f.member, f.result, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			if a[0].S[0] != '{' {
				return value.NullDatum, nil
			}
			return follow(a, a[1:])
		}, j, t).Safe().Building(jsonField(asText)).Costs(fn.Work{Bytes: 256}).Infix(f.arrow).
			Describe("Extracts an object field by key, or an array element by index (counted "+
				"from 0; negative indexes count from the end)"+as, `'{"a": "foo"}'::jsonb `+f.arrow+` 'a'`,
				f.foo),
		fn.Define(f.member, f.result, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			tree := value.ReadJSON(a[0].S)
			if tree.Kind < value.JSONArray { // a scalar is treated as a one-element array
				return jsonAs(tree, a[1].I == 0 || a[1].I == -1, asText)
			}
			found, ok := jsonElement(tree, a[1].I)
			return jsonAs(found, ok, asText)
		}, j, i4).Safe().
			Example(`'["bar", "foo"]'::jsonb `+f.arrow+` 1`, f.foo),
		fn.Define(f.path, f.result, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return follow(a, value.ArrayElems(a[1]))
		}, j, ta).Safe().Infix(f.hash).OnlyOperator().
			Describe("Extracts the value at a path of keys and array indexes"+as,
				`'{"a": {"b": ["bar", "foo"]}}'::jsonb `+f.hash+` '{a,b,1}'`, f.foo),
		fn.Define(f.extract, f.result, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return follow(a, a[1:])
		}, j, t).Repeating().Safe().
			Describe("Extracts the value at a path whose elements are separate arguments"+as,
				f.extract+`('{"a": {"b": "foo"}}', 'a', 'b')`, f.foo),
	}
}

// jsonField returns an appender that extracts an object member without parsing the rest of the
// document into a tree.
func jsonField(asText bool) fn.Appender {
	return func(_ *fn.Context, dst []byte, args []fn.Operand, i int) ([]byte, *value.Error) {
		raw := value.JSONMember(args[0].Text(i), args[1].Text(i))
		switch {
		case raw == nil:
			return nil, nil
		case !asText:
			return append(dst, raw...), nil
		case raw[0] == '"':
			return append(dst, value.ReadJSON(string(raw)).Str...), nil
		case raw[0] == 'n':
			return nil, nil
		}
		return append(dst, raw...), nil
	}
}

// fewKeys is the number of members that are found sooner than the whole document is parsed.
const fewKeys = 4

// jsonTests returns the containment and existence operators.
func jsonTests() []*fn.Form {
	j, t, b := value.JSONB, value.Text, value.Bool
	contains := func(a, b value.Datum) (value.Datum, *value.Error) {
		part := value.ReadJSON(b.S)
		if a.S[0] != '{' || part.Kind != value.JSONObject || len(part.Keys) > fewKeys {
			return value.NewBool(jsonContains(value.ReadJSON(a.S), part, true)), nil
		}
		doc := []byte(a.S)
		for i, key := range part.Keys {
			member := value.JSONMember(doc, []byte(key))
			if member == nil || !jsonContains(value.ReadJSON(string(member)), part.Elems[i], false) {
				return value.NewBool(false), nil
			}
		}
		return value.NewBool(true), nil
	}
	anyKey := func(name string, want bool) *fn.Form {
		return fn.Define(name, b, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			tree := value.ReadJSON(a[0].S)
			for _, k := range value.ArrayElems(a[1]) {
				if !k.IsNull() && jsonExists(tree, k.S) == want {
					return value.NewBool(want), nil
				}
			}
			return value.NewBool(!want), nil
		}, j, fn.ArrayOf(t)).Safe().Costs(pairsWork)
	}
	return []*fn.Form{
		fn.Define("contains", b, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return contains(a[0], a[1])
		}, j, j).Safe().Costs(pairsWork).Infix("@>").OnlyOperator().
			Describe("Tests whether the first array, range or jsonb contains the second.",
				`'{"a": 1, "b": 2}'::jsonb @> '{"b": 2}'::jsonb`, "t"),
		fn.Define("contained", b, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return contains(a[1], a[0])
		}, j, j).Safe().Costs(pairsWork).Infix("<@").OnlyOperator().
			Describe("Tests whether the second array, range or jsonb contains the first.",
				"ARRAY[2, 7] <@ ARRAY[1, 7, 4, 2, 6]", "t"),
		fn.Define("jsonb_exists", b, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			if a[0].S[0] == '{' {
				return value.NewBool(value.JSONMember([]byte(a[0].S), []byte(a[1].S)) != nil), nil
			}
			return value.NewBool(jsonExists(value.ReadJSON(a[0].S), a[1].S)), nil
		}, j, t).Safe().Infix("?").
			Describe("Tests whether a string exists as a top-level key or array element.",
				`'{"a": 1, "b": 2}'::jsonb ? 'b'`, "t"),
		anyKey("jsonb_exists_any", true).Infix("?|").
			Describe("Tests whether any of the strings exists as a top-level key or array element.",
				`'{"a": 1, "b": 2}'::jsonb ?| ARRAY['b', 'd']`, "t"),
		anyKey("jsonb_exists_all", false).Infix("?&").
			Describe("Tests whether all of the strings exist as top-level keys or array elements.",
				`'["a", "b", "c"]'::jsonb ?& ARRAY['a', 'b']`, "t"),
	}
}

// badJSON returns the error for a jsonb argument of the wrong kind.
func badJSON(msg string) *value.Error {
	return &value.Error{SQLState: value.StateBadParameter, Msg: msg}
}

// jsonChanges returns the operators and functions that modify or combine jsonb values.
func jsonChanges() []*fn.Form {
	j, t, i4, ta := value.JSONB, value.Text, value.Int4, fn.ArrayOf(value.Text)
	fs := []*fn.Form{
		fn.Define("concat_op", j, concatJSON, j, j).
			Example(`'{"a": 1}'::jsonb || '{"b": 2}'::jsonb`, `{"a": 1, "b": 2}`),
		fn.Define("sub", j, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return deleteKeys(x, a[0], a[1:])
		}, j, t).
			Example(`'{"a": 1, "b": 2}'::jsonb - 'a'`, `{"b": 2}`),
		fn.Define("sub", j, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return deleteKeys(x, a[0], value.ArrayElems(a[1]))
		}, j, ta).Costs(pairsWork),
		fn.Define("sub", j, deleteElement, j, i4),
		fn.Define("jsonb_delete_path", j,
			func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				return editJSON(x, a[0], "delete", &pathEdit{change: pathDelete, path: value.ArrayElems(a[1])})
			}, j, ta).Infix("#-").
			Describe("Deletes the field or array element at a path.", `'["a", {"b": 1}]'::jsonb #- '{1,b}'`,
				`["a", {}]`),
		fn.Define("jsonb_strip_nulls", j,
			func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				return jsonResult(x, stripNulls(value.ReadJSON(a[0].S)))
			}, j).
			Describe("Deletes all object fields that have null values, recursively.",
				`jsonb_strip_nulls('[{"f1": 1, "f2": null}, 2, null, 3]')`, `[{"f1": 1}, 2, null, 3]`),
	}
	for _, more := range [][]fn.Shape{nil, {value.Bool}} {
		fs = append(fs,
			fn.Define("jsonb_set", j, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				create := len(a) < 4 || a[3].Bool()
				return editJSON(x, a[0], "set", &pathEdit{
					change: pathSet, path: value.ArrayElems(a[1]), with: value.ReadJSON(a[2].S),
					create: create,
				})
			}, append([]fn.Shape{j, ta, j}, more...)...).
				Describe(
					"Replaces the value at a path. A missing item is added unless the fourth argument "+
						"is false.",
					`jsonb_set('{"a": [1, 2]}', '{a,0}', '9')`, `{"a": [9, 2]}`).
				Example(`jsonb_set('{"a": 1}', '{b}', '2')`, `{"a": 1, "b": 2}`),
			fn.Define("jsonb_insert", j, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				after := len(a) == 4 && a[3].Bool()
				return editJSON(x, a[0], "set", &pathEdit{
					change: pathInsert, path: value.ArrayElems(a[1]), with: value.ReadJSON(a[2].S),
					after: after,
				})
			}, append([]fn.Shape{j, ta, j}, more...)...).
				Describe(
					"Inserts a value before the element at a path, or after it if the fourth argument "+
						"is true.",
					`jsonb_insert('{"a": [0, 1, 2]}', '{a,1}', '"new"')`, `{"a": [0, "new", 1, 2]}`).
				Example(`jsonb_insert('{"a": [0, 1, 2]}', '{a,1}', '"new"', true)`, `{"a": [0, 1, "new", 2]}`))
	}
	return fs
}

// jsonMeasures returns jsonb_pretty, jsonb_typeof and jsonb_array_length.
func jsonMeasures() []*fn.Form {
	j, t, i4 := value.JSONB, value.Text, value.Int4
	return []*fn.Form{
		fn.Define("jsonb_pretty", t, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return x.TextResult(string(appendPretty(x, nil, value.ReadJSON(a[0].S), 0)))
		}, j).
			Describe("Converts a jsonb value to pretty-printed, indented text.",
				`jsonb_pretty('{"a": 1}')`, "{\n    \"a\": 1\n}"),
		fn.Define("jsonb_typeof", t, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return value.NewText(jsonTypeName(value.ReadJSON(a[0].S))), nil
		}, j).Safe().
			Describe("Returns the type of a jsonb value: object, array, string, number, boolean or null.",
				"jsonb_typeof('-123.4')", "number"),
		fn.Define("jsonb_array_length", i4,
			func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				tree := value.ReadJSON(a[0].S)
				if tree.Kind == value.JSONObject {
					return value.NullDatum, badJSON("cannot get array length of a non-array")
				}
				if tree.Kind != value.JSONArray {
					return value.NullDatum, badJSON("cannot get array length of a scalar")
				}
				return value.NewInt4(int32(len(tree.Elems))), nil
			}, j).
			Describe("Returns the number of elements in a JSON array.",
				`jsonb_array_length('[1, 2, {"f1": 1}]')`, "3"),
	}
}

func jsonTypeName(j value.JSON) string {
	if j.Kind == value.JSONNumber {
		return "number"
	}
	return JSONKindNames[j.Kind]
}

// concatJSON merges two objects. Any other operands are concatenated as arrays.
func concatJSON(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	left, right := value.ReadJSON(a[0].S), value.ReadJSON(a[1].S)
	if left.Kind == value.JSONObject && right.Kind == value.JSONObject {
		keys := append(left.Keys, right.Keys...)
		return jsonResult(x, value.NewJSONObject(keys, append(left.Elems, right.Elems...)))
	}
	list := func(j value.JSON) []value.JSON {
		if j.Kind == value.JSONArray {
			return j.Elems
		}
		return []value.JSON{j}
	}
	return jsonResult(x, value.JSON{Kind: value.JSONArray, Elems: append(list(left), list(right)...)})
}

// deleteKeys removes the given keys from an object, or the matching strings from an array.
func deleteKeys(x *fn.Context, d value.Datum, keys []value.Datum) (value.Datum, *value.Error) {
	j := value.ReadJSON(d.S)
	if j.Kind < value.JSONArray {
		return value.NullDatum, badJSON("cannot delete from scalar")
	}
	named := func(s string) bool {
		return slices.ContainsFunc(keys, func(k value.Datum) bool { return !k.IsNull() && k.S == s })
	}
	return jsonResult(x, jsonWithout(j, func(i int) bool {
		if j.Kind == value.JSONObject {
			return named(j.Keys[i])
		}
		return j.Elems[i].Kind == value.JSONString && named(j.Elems[i].Str)
	}))
}

func deleteElement(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	j := value.ReadJSON(a[0].S)
	switch {
	case j.Kind < value.JSONArray:
		return value.NullDatum, badJSON("cannot delete from scalar")
	case j.Kind == value.JSONObject:
		return value.NullDatum, badJSON("cannot delete from object using integer index")
	}
	at := a[1].I
	if at < 0 {
		at += int64(len(j.Elems))
	}
	return jsonResult(x, jsonWithout(j, func(i int) bool { return int64(i) == at }))
}

// editJSON applies an edit at a path. verb selects the error message.
func editJSON(x *fn.Context, d value.Datum, verb string, p *pathEdit) (value.Datum, *value.Error) {
	j := value.ReadJSON(d.S)
	if j.Kind < value.JSONArray {
		if verb == "set" {
			return value.NullDatum, badJSON("cannot set path in scalar")
		}
		return value.NullDatum, badJSON("cannot delete path in scalar")
	}
	if len(p.path) == 0 || len(j.Elems) == 0 && !(p.create || p.change == pathInsert) {
		return d, nil
	}
	j, err := p.apply(j, 0)
	if err != nil {
		return value.NullDatum, err
	}
	return jsonResult(x, j)
}

func stripNulls(j value.JSON) value.JSON {
	out := j
	if j.Kind == value.JSONObject {
		out = jsonWithout(j, func(i int) bool { return j.Elems[i].Kind == value.JSONNull })
	}
	out.Elems = slices.Clone(out.Elems)
	for i, e := range out.Elems {
		out.Elems[i] = stripNulls(e)
	}
	return out
}

// appendPretty appends j in multi-line form, indented by four spaces per level.
func appendPretty(x *fn.Context, dst []byte, j value.JSON, level int) []byte {
	if j.Kind < value.JSONArray {
		return j.AppendText(dst)
	}
	brackets := "[]"
	if j.Kind == value.JSONObject {
		brackets = "{}"
	}
	dst = append(dst, brackets[0])
	indent := func(level int) {
		dst = append(append(dst, '\n'), strings.Repeat("    ", level)...)
	}
	for i, e := range j.Elems {
		if !x.Fits(len(dst) / 2) {
			break // the result will be rejected as too long
		}
		if i > 0 {
			dst = append(dst, ',')
		}
		indent(level + 1)
		if j.Kind == value.JSONObject {
			dst = value.JSON{Kind: value.JSONString, Str: j.Keys[i]}.AppendText(dst)
			dst = append(dst, ": "...)
		}
		dst = appendPretty(x, dst, e, level+1)
	}
	indent(level)
	return append(dst, brackets[1])
}

var JSONKindNames = map[value.JSONKind]string{
	value.JSONNull: "null", value.JSONString: "string", value.JSONNumber: "numeric",
	value.JSONBool: "boolean", value.JSONArray: "array", value.JSONObject: "object",
}
