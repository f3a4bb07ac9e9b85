package nested

import (
	"slices"
	"strconv"

	"weir/stream/fn"
	"weir/stream/value"
)

// jsonTextFunctions returns the functions of the type json, which the library treats as text. They
// preserve the original text of every part, and format their output like PostgreSQL's json.c. Those
// that implement operators have the same names as their jsonb counterparts.
func jsonTextFunctions() []*fn.Form {
	t, i4, ta := value.Text, value.Int4, fn.ArrayOf(value.Text)
	forms := []*fn.Form{
		fn.Define("json_typeof", t, jsonTextType, t).Safe(),
		fn.Define("json_array_length", i4, jsonTextLength, t),
		fn.Define("json_strip_nulls", t, jsonTextStripNulls, t).Costs(convertWork),
		fn.Define("json_record_field", t, jsonRecordField, t, t, value.Bool, i4),
	}
	for _, suffix := range []string{"", "_text"} {
		get := func(find func(doc string, a []value.Datum) string) fn.Scalar {
			return func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				return jsonPart(find(value.TrimJSONSpace(a[0].S), a[1:]), suffix != ""), nil
			}
		}
		member := get(func(doc string, a []value.Datum) string { return textMember(doc, a[0].S) })
		element := get(func(doc string, a []value.Datum) string { return textElement(doc, a[0].I) })
		path := get(func(doc string, a []value.Datum) string {
			return textAtPath(doc, value.ArrayElems(a[0]))
		})
		forms = append(forms,
			fn.Define("jsonb_object_field"+suffix, t, member, t, t).Safe(),
			fn.Define("jsonb_object_field"+suffix, t, element, t, i4).Safe(),
			fn.Define("jsonb_path_get"+suffix, t, path, t, ta).Safe().Costs(convertWork),
			fn.Define("json_extract_path"+suffix, t, get(textAtPath), t, t).Repeating().Safe().
				Costs(convertWork))
	}
	return fn.Variants(fn.JSONVariant, slices.Concat(forms, jsonTextBuilders()))
}

// jsonKindOf returns the kind of a document, which must not have leading white space.
func jsonKindOf(doc string) value.JSONKind {
	if doc == "" {
		return value.JSONNull
	}
	switch doc[0] {
	case '{':
		return value.JSONObject
	case '[':
		return value.JSONArray
	case '"':
		return value.JSONString
	case 't', 'f':
		return value.JSONBool
	case 'n':
		return value.JSONNull
	}
	return value.JSONNumber
}

// jsonPart converts part of a document to a json or text value. An empty part means that it is
// missing, and yields NULL.
func jsonPart(part string, asText bool) value.Datum {
	switch kind := jsonKindOf(part); {
	case part == "", asText && kind == value.JSONNull:
		return value.NullDatum
	case asText && kind == value.JSONString:
		return value.NewText(value.UnquoteJSON(part))
	}
	return value.NewText(part)
}

// textMember returns the last member with the given key, or "" if there is none.
func textMember(doc, key string) (found string) {
	if jsonKindOf(doc) == value.JSONObject {
		for k, text := range value.JSONParts(doc) {
			if value.UnquoteJSON(k) == key {
				found = text
			}
		}
	}
	return found
}

func countParts(doc string) (n int64) {
	for range value.JSONParts(doc) {
		n++
	}
	return n
}

// textElement returns element i of an array, or "" if there is none. Negative indexes count from
// the end.
func textElement(doc string, i int64) string {
	if jsonKindOf(doc) != value.JSONArray {
		return ""
	}
	if i < 0 {
		i += countParts(doc)
	}
	for _, text := range value.JSONParts(doc) {
		if i--; i == -1 {
			return text
		}
	}
	return ""
}

func textAtPath(doc string, path []value.Datum) string {
	if len(path) > value.MaxJSONDepth {
		return ""
	}
	for _, step := range path {
		switch i, isIndex := jsonIndex(step.S); {
		case step.IsNull():
			return ""
		case isIndex && jsonKindOf(doc) == value.JSONArray:
			doc = textElement(doc, i)
		default:
			doc = textMember(doc, step.S)
		}
	}
	return doc
}

func jsonTextType(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	kind := jsonKindOf(value.TrimJSONSpace(a[0].S))
	return value.NewText(jsonTypeName(value.JSON{Kind: kind})), nil
}

// container returns the document without surrounding white space if it has the wanted kind, and
// SQLSTATE 22023 otherwise.
func container(d value.Datum, want value.JSONKind, function string) (string, *value.Error) {
	doc, got := value.TrimJSONSpace(d.S), "a scalar"
	switch kind := jsonKindOf(doc); {
	case kind == want:
		return doc, nil
	case kind >= value.JSONArray:
		got = "an " + JSONKindNames[kind]
	}
	return "", badJSON("cannot call " + function + " on " + got)
}

func jsonTextLength(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	doc, err := container(a[0], value.JSONArray, "json_array_length")
	return value.NewInt(value.Int4, countParts(doc)), err
}

// jsonRecordField computes one column of json_to_record: as json if the third argument is true, and
// otherwise as text. A JSON null yields NULL in both cases. The fourth argument is the n of
// varchar(n), or 0. A longer text is rejected here, because the subsequent cast would truncate it.
func jsonRecordField(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	doc, err := container(a[0], value.JSONObject, "populate_composite")
	if part := textMember(doc, a[1].S); jsonKindOf(part) != value.JSONNull {
		d := jsonPart(part, !a[2].Bool())
		if n := a[3].I; n > 0 && n <= value.MaxLength {
			return value.Varchar(int(n)).Fit(d, false)
		}
		return d, nil
	}
	return value.NullDatum, err
}

func jsonTextStripNulls(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	return x.TextResult(string(appendWithoutNulls(nil, value.TrimJSONSpace(a[0].S), 0)))
}

// appendWithoutNulls implements json_strip_nulls. Like PostgreSQL, it also removes white space and
// re-escapes strings.
func appendWithoutNulls(dst []byte, doc string, depth int) []byte {
	kind, brackets := jsonKindOf(doc), "[]"
	switch {
	case kind == value.JSONString:
		return value.AppendQuotedJSON(dst, value.UnquoteJSON(doc))
	case kind < value.JSONArray || depth > value.MaxJSONDepth:
		return append(dst, doc...)
	case kind == value.JSONObject:
		brackets = "{}"
	}
	dst = append(dst, brackets[0])
	start := len(dst)
	for key, text := range value.JSONParts(doc) {
		if key != "" && jsonKindOf(text) == value.JSONNull {
			continue
		}
		if len(dst) > start {
			dst = append(dst, ',')
		}
		if key != "" {
			dst = append(value.AppendQuotedJSON(dst, value.UnquoteJSON(key)), ':')
		}
		dst = appendWithoutNulls(dst, text, depth+1)
	}
	return append(dst, brackets[1])
}

// jsonTextBuilders returns the functions that build json from SQL values.
func jsonTextBuilders() []*fn.Form {
	t, ta := value.Text, fn.ArrayOf(value.Text)
	forms := []*fn.Form{
		fn.Define("json_build_array", t, buildTextArray),
		fn.Define("json_build_array", t, buildTextArray, t).Callable().AnyKind().Typed(),
		fn.Define("json_build_object", t, buildTextObject),
		fn.Define("json_build_object", t, buildTextObject, t).Callable().AnyKind().Typed(),
		fn.Define("json_object", t, textObjectOfArrays, ta),
		fn.Define("json_object", t, textObjectOfArrays, ta, ta),
	}
	for _, k := range fn.AllKinds() {
		forms = append(forms, fn.Define("to_json", t, toJSON, k).Typed())
		if name := "array_to_json"; fn.IsArray(k) || k == value.Record {
			if k == value.Record {
				name = "row_to_json"
			}
			forms = append(forms, fn.Define(name, t, toJSON, k).Typed(),
				fn.Define(name, t, toJSON, k, value.Bool).Typed())
		}
	}
	return forms
}

// toJSON converts a value to json. If the second argument is true, it puts each top-level element
// on its own line.
func toJSON(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	separator := ","
	if len(a) > 1 && a[1].Bool() {
		separator = ",\n "
	}
	return jsonTextResult(x, value.AppendJSONWith(nil, x.In[0], a[0], separator))
}

// jsonTextResult builds a json value, enforcing the limits on size and depth.
func jsonTextResult(x *fn.Context, text []byte) (value.Datum, *value.Error) {
	if err := value.CheckJSONDepth(text); err != nil {
		return value.NullDatum, err
	}
	return x.TextResult(string(text))
}

func buildTextArray(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	out := []byte{'['}
	for i := 0; i < len(a) && x.Fits(len(out)); i++ {
		if i > 0 {
			out = append(out, ", "...)
		}
		out = value.AppendJSON(out, x.In[i], a[i])
	}
	return jsonTextResult(x, append(out, ']'))
}

func buildTextObject(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	if len(a)%2 != 0 {
		return value.NullDatum, badJSON("argument list must have even number of elements")
	}
	return textObject(x, a, func(i int) value.Type { return x.In[i] }, func(i int) *value.Error {
		return badJSON("argument " + strconv.Itoa(i+1) + " cannot be null")
	})
}

// textObject builds a json object from alternating keys and values.
func textObject(
	x *fn.Context, pairs []value.Datum, typeOf func(i int) value.Type,
	nullKey func(i int) *value.Error,
) (_ value.Datum, err *value.Error) {
	out := []byte{'{'}
	for i := 0; i < len(pairs) && x.Fits(len(out)); i += 2 {
		if pairs[i].IsNull() {
			return value.NullDatum, nullKey(i)
		}
		if i > 0 {
			out = append(out, ", "...)
		}
		if out, err = value.AppendJSONKey(out, typeOf(i), pairs[i]); err != nil {
			return value.NullDatum, err
		}
		out = value.AppendJSON(append(out, " : "...), typeOf(i+1), pairs[i+1])
	}
	return jsonTextResult(x, append(out, '}'))
}

// textObjectOfArrays implements json_object, for one array of alternating keys and values or for
// separate arrays of each.
func textObjectOfArrays(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	pairs := value.ArrayElems(a[0])
	if len(a) == 2 {
		keys, values := pairs, value.ArrayElems(a[1])
		if len(keys) != len(values) {
			return value.NullDatum, value.Errorf("2202E", "mismatched array dimensions")
		}
		pairs = nil
		for i := range keys {
			pairs = append(pairs, keys[i], values[i])
		}
	} else if dims := value.ArrayDims(a[0]); len(dims) > 2 || len(dims) == 2 && dims[1].Len != 2 {
		return value.NullDatum, value.Errorf("2202E", "array must have two columns")
	}
	if len(pairs)%2 != 0 {
		return value.NullDatum, value.Errorf("2202E", "array must have even number of elements")
	}
	return textObject(x, pairs, func(int) value.Type { return value.Of(value.Text) },
		func(int) *value.Error { return value.Errorf("22004", "null value not allowed for object key") })
}

// jsonTextSets returns the set-returning functions of json.
func jsonTextSets() []*fn.SetForm {
	text := value.Of(value.Text)
	key := fn.SetColumn{Name: "key", Type: text}
	asJSON := fn.SetColumn{Name: "value", Type: value.JSONText()}
	asText := fn.SetColumn{Name: "value", Type: text}
	set := func(name string, of value.JSONKind, columns ...fn.SetColumn) *fn.SetForm {
		rows := func(_ *fn.Context, a []value.Datum, emit func([]value.Datum)) *value.Error {
			doc, err := container(a[0], of, name)
			for k, part := range value.JSONParts(doc) {
				row := make([]value.Datum, len(columns))
				for i, c := range columns {
					if c.Name == "value" {
						row[i] = jsonPart(part, c == asText)
					} else {
						row[i] = jsonPart(k, true)
					}
				}
				emit(row)
			}
			return err
		}
		return &fn.SetForm{
			Name: name, Args: []fn.Shape{value.Text}, Rows: rows, Work: fn.Work{Bytes: readJSON},
			Columns: func([]value.Type) []fn.SetColumn { return slices.Clone(columns) },
		}
	}
	return fn.SetVariants(fn.JSONVariant, []*fn.SetForm{
		set("json_array_elements", value.JSONArray, asJSON),
		set("json_array_elements_text", value.JSONArray, asText),
		set("json_each", value.JSONObject, key, asJSON),
		set("json_each_text", value.JSONObject, key, asText),
		set("json_object_keys", value.JSONObject, fn.SetColumn{Name: "json_object_keys", Type: text}),
	})
}
