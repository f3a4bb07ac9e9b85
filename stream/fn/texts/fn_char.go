package texts

import (
	"strconv"
	"strings"
	"unicode/utf8"

	"weir/stream/fn"
	"weir/stream/value"
)

// The names of the casts that the binder applies to a text, or to each element of an array.
const (
	// TrimChar is the cast to bpchar, which removes trailing spaces.
	TrimChar = "trim_char"
	// PadChar restores the trailing spaces of char(n) values. It also accepts records.
	PadChar = "pad_char"
	// CutChar is the cast to "char".
	CutChar = "cut_char"
	// CutName is the cast to name.
	CutName = "cut_name"
)

// maxNameBytes is the length of the type name, NAMEDATALEN - 1 in PostgreSQL.
const maxNameBytes = 63

// NetworkTexts is the cast from inet[] to text[].
const NetworkTexts fn.Func = fn.ExactVariant + "cast(text[])"

// ErrLostSpaces is the error for a bpchar value whose trailing spaces are needed but unknown.
var ErrLostSpaces = &value.Error{
	SQLState: value.StateUnsupported,
	Msg:      "restoring the trailing spaces of this char value without a length is not supported",
}

// CharFunc returns the ID of the named cast for an argument of type t.
func CharFunc(name string, t value.Type) fn.Func {
	return (&fn.Form{Name: fn.ExactVariant + name}).ID([]fn.Shape{fn.ShapeOf(t)})
}

// charFunctions returns the casts of char, "char" and name, and that of arrays of inet.
func charFunctions() []*fn.Form {
	t, list := value.Text, fn.ArrayOf(value.Text)
	var forms []*fn.Form
	both := func(name string, f func(string) string) {
		one := func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return value.NewText(f(a[0].S)), nil
		}
		forms = append(forms, fn.Define(name, t, one, t).Safe(),
			fn.Define(name, list, eachText(one), list))
	}
	both(TrimChar, func(s string) string { return strings.TrimRight(s, " ") })
	both(CutChar, cutChar)
	both(CutName, cutName)
	for _, k := range []fn.Shape{t, list, value.Record, fn.Rows} {
		forms = append(forms, fn.Define(PadChar, k, padChar, k).Typed())
	}
	forms = append(forms, fn.Define(fn.CastName, list, eachText(networkText), list))
	return fn.Costing(fn.Work{Call: 1, Bytes: 32}, fn.Variants(fn.ExactVariant, forms))
}

// eachText applies a function that cannot fail to the elements of an array.
func eachText(f fn.Scalar) fn.Scalar {
	return func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		elems := value.ArrayElems(a[0])
		for i, e := range elems {
			if !e.IsNull() {
				elems[i], _ = f(x, elems[i:i+1])
			}
		}
		return x.ShapedResult(value.Text, value.ArrayDims(a[0]), elems)
	}
}

// cutChar keeps the first byte. As in PostgreSQL's char.c, a byte beyond ASCII is read and written
// as a backslash and three octal digits.
func cutChar(s string) string {
	if s == "" {
		return s
	}
	c := s[0]
	if len(s) == 4 && c == '\\' {
		if n, err := strconv.ParseUint(s[1:], 8, 16); err == nil {
			c = byte(n)
		}
	}
	switch {
	case c == 0:
		return ""
	case c >= utf8.RuneSelf:
		return `\` + strconv.FormatUint(uint64(c), 8)
	}
	return string(rune(c))
}

// cutName keeps the whole characters that fit in a name.
func cutName(s string) string {
	if len(s) <= maxNameBytes {
		return s
	}
	end := maxNameBytes
	for end > 0 && !utf8.RuneStart(s[end]) {
		end--
	}
	return s[:end]
}

func padChar(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	if x.In[0].HasUnboundedChar() {
		return value.NullDatum, ErrLostSpaces
	}
	// A call that fails is not charged for its result, so it must not build it.
	if !x.Fits(len(a[0].S) + missingSpaces(x.In[0], a[0])) {
		return value.NullDatum, x.TooLong()
	}
	if d := padWithin(x.In[0], a[0]); x.Fits(len(d.S)) {
		return d, nil
	}
	return value.NullDatum, x.TooLong()
}

// missingSpaces returns the number of spaces that padWithin adds to d.
func missingSpaces(t value.Type, d value.Datum) (n int) {
	switch {
	case d.IsNull() || !t.HasChar():
	case d.Kind == value.Array:
		for _, e := range value.ArrayElems(d) {
			n += missingSpaces(t.ElemType(), e)
		}
	case d.Kind == value.Record:
		values := value.RecordValues(d)
		for i, f := range t.RecordFields() {
			n += missingSpaces(f.Type, values[i])
		}
	default:
		length, _ := t.Length()
		n = max(0, length-utf8.RuneCountInString(d.S))
	}
	return n
}

// padWithin pads the char(n) values in d.
func padWithin(t value.Type, d value.Datum) value.Datum {
	switch {
	case d.IsNull() || !t.HasChar():
		return d
	case d.Kind == value.Array:
		elems := value.ArrayElems(d)
		for i, e := range elems {
			elems[i] = padWithin(t.ElemType(), e)
		}
		return value.NewShapedArray(t.ElemType(), value.ArrayDims(d), elems)
	case d.Kind == value.Record:
		values := value.RecordValues(d)
		for i, f := range t.RecordFields() {
			values[i] = padWithin(f.Type, values[i])
		}
		return value.NewRecord(values)
	}
	return value.NewText(string(t.Padded(nil, []byte(d.S))))
}
