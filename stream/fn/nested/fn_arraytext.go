package nested

import (
	"unicode/utf8"

	"weir/internal/substr"
	"weir/stream/fn"
	"weir/stream/value"
)

// arrayTexts returns the functions that convert between arrays and text.
func arrayTexts() []*fn.Form {
	t := value.Text
	fs := []*fn.Form{
		fn.Define("string_to_array", fn.ArrayOf(t), splitScalar, t, t).Callable(),
		fn.Define("string_to_array", fn.ArrayOf(t), splitScalar, t, t, t).Callable().
			Describe(
				"Splits a string at a delimiter into an array. Fields equal to the third argument become NULL.",
				"string_to_array('xx~~yy~~zz', '~~')", "{xx,yy,zz}").
			Example("string_to_array('xx~~yy~~zz', '~~', 'yy')", "{xx,NULL,zz}"),
	}
	for _, k := range fn.ElemKinds() {
		fs = append(fs,
			fn.Define("array_to_string", t,
				func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
					return arrayToString(x, a[0], a[1].S, nil)
				}, fn.ArrayOf(k), t).Matching(),
			fn.Define("array_to_string", t,
				func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
					if a[0].IsNull() || a[1].IsNull() {
						return value.NullDatum, nil
					}
					if a[2].IsNull() {
						return arrayToString(x, a[0], a[1].S, nil)
					}
					return arrayToString(x, a[0], a[1].S, &a[2].S)
				}, fn.ArrayOf(k), t, t).Callable().Matching().
				Describe(
					"Concatenates the elements, separated by a delimiter. NULLs are omitted, or replaced by the "+
						"third argument.",
					"array_to_string(ARRAY[1, 2, NULL, 5], ',')", "1,2,5").
				Example("array_to_string(ARRAY[1, 2, NULL, 5], ',', '*')", "1,2,*,5"))
	}
	return fs
}

// arrayToString joins the output forms of the elements. NULL elements are written as *null, or
// omitted if null is nil.
func arrayToString(
	x *fn.Context, d value.Datum, sep string, null *string,
) (value.Datum, *value.Error) {
	var b []byte
	first := true
	for _, e := range value.ArrayElems(d) {
		if e.IsNull() && null == nil {
			continue
		}
		if !first {
			b = append(b, sep...)
		}
		first = false
		if e.IsNull() {
			b = append(b, *null...)
		} else {
			b = value.AppendText(b, e)
		}
		if !x.Fits(len(b)) {
			return value.NullDatum, x.TooLong()
		}
	}
	return value.NewText(string(b)), nil
}

func splitScalar(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	if a[0].IsNull() {
		return value.NullDatum, nil
	}
	elems, err := splitText(x, a)
	if err != nil {
		return value.NullDatum, err
	}
	return x.ArrayResult(value.Text, elems)
}

// splitText implements string_to_array and string_to_table. The arguments are the text, the
// separator (NULL splits into characters), and optionally the string that represents NULL.
func splitText(x *fn.Context, a []value.Datum) ([]value.Datum, *value.Error) {
	if a[0].S == "" {
		return nil, nil
	}
	var parts []string
	switch {
	case a[1].IsNull():
		if !x.FitsArray(utf8.RuneCountInString(a[0].S)) {
			return nil, x.ArrayTooLong()
		}
		for s := a[0].S; s != ""; {
			n := fn.RuneLen(s)
			parts = append(parts, s[:n])
			s = s[n:]
		}
	case a[1].S == "":
		parts = []string{a[0].S}
	default:
		if !x.FitsArray(substr.Count(a[0].S, a[1].S) + 1) {
			return nil, x.ArrayTooLong()
		}
		parts = substr.Split(a[0].S, a[1].S)
	}
	elems := make([]value.Datum, len(parts))
	for i, p := range parts {
		if len(a) < 3 || a[2].IsNull() || a[2].S != p {
			elems[i] = value.NewText(p)
		}
	}
	return elems, nil
}
