package nested

import (
	"strings"

	"weir/stream/fn"
	"weir/stream/value"
)

// RowLiteral and RowsLiteral(base, document) implement json_populate_record and
// json_populate_recordset. They return the text form of a record, or of an array of records, with
// the type of base. The binder casts it, so that the fields are read under the session's settings.
const (
	RowLiteral  = fn.ExactVariant + "row_literal"
	RowsLiteral = fn.ExactVariant + "rows_literal"
)

func populateFunctions() []*fn.Form {
	work := fn.Work{Call: 1, Bytes: readJSON / 4}
	return []*fn.Form{
		fn.Define("row_literal", value.Text, rowLiteral, value.Record, value.Text).Callable().Typed().
			Costs(work),
		fn.Define("rows_literal", value.Text, rowsLiteral, value.Record, value.Text).Callable().Typed().
			Costs(work),
	}
}

func rowLiteral(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	switch {
	case a[1].IsNull() && a[0].IsNull():
		return value.NullDatum, nil
	case a[1].IsNull():
		return x.TextResult(value.Format(a[0]))
	}
	return objectLiteral(x, x.In[0], a[0], a[1].S)
}

func rowsLiteral(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	if a[1].IsNull() {
		return value.NullDatum, nil
	}
	doc, err := container(a[1], value.JSONArray, "json_populate_recordset")
	if err != nil {
		return value.NullDatum, err
	}
	return listLiteral(x, doc, func(part string) (value.Datum, *value.Error) {
		return objectLiteral(x, x.In[0], a[0], part)
	})
}

// objectLiteral converts an object. The fields that it lacks are those of base.
func objectLiteral(
	x *fn.Context, t value.Type, base value.Datum, doc string,
) (value.Datum, *value.Error) {
	doc, err := container(value.NewText(doc), value.JSONObject, "populate_composite")
	if err != nil {
		return value.NullDatum, err
	}
	members := map[string]string{}
	for key, part := range value.JSONParts(doc) {
		members[value.UnquoteJSON(key)] = part
	}
	fields := t.RecordFields()
	values := make([]value.Datum, len(fields))
	if !base.IsNull() {
		values = value.RecordValues(base)
	}
	for i, f := range fields {
		if part, ok := members[f.Name]; ok {
			if values[i], err = partLiteral(x, f.Type, values[i], part, 0); err != nil {
				return value.NullDatum, err
			}
		}
	}
	return x.TextResult(value.Format(value.NewRecord(values)))
}

// partLiteral converts a part of a document. dims counts the arrays around it that belong to t.
func partLiteral(
	x *fn.Context, t value.Type, base value.Datum, part string, dims int,
) (value.Datum, *value.Error) {
	kind := jsonKindOf(part)
	if t.Kind == value.Array && dims > 0 && (kind != value.JSONArray || dims == value.MaxDims) {
		t = t.ElemType()
	}
	switch {
	case kind == value.JSONNull:
		return value.NullDatum, nil
	case t.Kind == value.JSONB || t.IsJSON():
		return value.NewText(part), nil
	case kind == value.JSONString:
	case t.Kind == value.Record:
		return objectLiteral(x, t, base, part)
	case t.Kind == value.Array && kind != value.JSONArray:
		return value.NullDatum, value.Errorf(value.StateBadText, "expected JSON array")
	case t.Kind == value.Array:
		return listLiteral(x, part, func(elem string) (value.Datum, *value.Error) {
			d, err := partLiteral(x, t, value.NullDatum, elem, dims+1)
			if jsonKindOf(elem) == value.JSONArray && dims+1 < value.MaxDims {
				d.Kind = value.Array
			}
			return d, err
		})
	}
	return jsonPart(part, true), nil
}

var escapeElement = strings.NewReplacer(`\`, `\\`, `"`, `\"`)

// listLiteral converts an array. element returns the text of a part, with the kind Array if that is
// a further dimension.
func listLiteral(
	x *fn.Context, doc string, element func(part string) (value.Datum, *value.Error),
) (value.Datum, *value.Error) {
	var parts []string
	size := 0
	for _, part := range value.JSONParts(doc) {
		d, err := element(part)
		switch {
		case err != nil:
			return value.NullDatum, err
		case d.IsNull():
			d.S = "NULL"
		case d.Kind == value.Text:
			d.S = `"` + escapeElement.Replace(d.S) + `"`
		}
		if parts, size = append(parts, d.S), size+len(d.S)+1; !x.Fits(size) {
			return value.NullDatum, x.TooLong()
		}
	}
	return x.TextResult("{" + strings.Join(parts, ",") + "}")
}
