package texts

import (
	"strings"
	"unicode/utf8"

	"weir/internal/substr"
	"weir/stream/fn"
	"weir/stream/value"
)

// textBuilders returns the functions whose result may be longer than their arguments, and the trim
// functions.
func textBuilders() []*fn.Form {
	t, i4 := value.Text, value.Int4
	fs := []*fn.Form{
		fn.Define("concat_op", t, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			if !x.Fits(len(a[0].S) + len(a[1].S)) {
				return value.NullDatum, x.TooLong()
			}
			return value.NewText(a[0].S + a[1].S), nil
		}, t, t).Infix("||").OnlyOperator().
			Describe("Concatenates strings, bytea, arrays or jsonb. If one operand is a string, the other "+
				"is converted to text unless it is an array.",
				"'Post' || 'greSQL'", "PostgreSQL").
			Example("'Value: ' || 42", "Value: 42"),
		fn.Define("replace", t, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return replace(x, a[0].S, a[1].S, a[2].S)
		}, t, t, t).
			Describe("Replaces all occurrences of a substring.",
				"replace('abcdefabcdef', 'cd', 'XX')", "abXXefabXXef"),
		fn.Define("repeat", t, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			n := max(a[1].I, 0)
			if !x.Fits(int(n) * len(a[0].S)) {
				return value.NullDatum, x.TooLong()
			}
			return value.NewText(strings.Repeat(a[0].S, int(n))), nil
		}, t, i4).
			Describe("Repeats a string the given number of times.", "repeat('Pg', 4)", "PgPgPgPg"),
		fn.Define("concat", t, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return joined(x, "", a)
		}, t).Callable().AnyKind().
			Describe("Concatenates the text representations of all arguments, ignoring NULLs.",
				"concat('abcde', 2, NULL, 22)", "abcde222"),
		fn.Define("concat_ws", t, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			if a[0].IsNull() {
				return value.NullDatum, nil
			}
			return joined(x, a[0].S, a[1:])
		}, t, t).Callable().AnyKind().
			Describe("Concatenates all but the first argument, which is the separator. NULLs are "+
				"ignored.",
				"concat_ws(',', 'abcde', 2, NULL, 22)", "abcde,2,22"),
	}
	padding := func(name string, left bool) *fn.Form {
		fs = append(fs,
			fn.Define(name, t, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				return pad(x, a[0].S, a[1].I, " ", left)
			}, t, i4),
			fn.Define(name, t, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				return pad(x, a[0].S, a[1].I, a[2].S, left)
			}, t, i4, t))
		return fs[len(fs)-1]
	}
	padding("lpad", true).
		Describe(
			"Pads a string on the left to a length, with spaces by default, or truncates it to that "+
				"length.",
			"lpad('hi', 5, 'xy')", "xyxhi")
	padding("rpad", false).
		Describe("Pads a string on the right to a length, with spaces by default, or truncates it to "+
			"that length.",
			"rpad('hi', 5, 'xy')", "hixyx")
	return append(fs, trims()...)
}

// trims returns btrim, ltrim and rtrim.
func trims() []*fn.Form {
	t := value.Text
	var fs []*fn.Form
	trim := func(name string, cut func(s, set string) string) *fn.Form {
		fs = append(fs,
			fn.Define(name, t, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				return value.NewText(cut(a[0].S, " ")), nil
			}, t).Safe(),
			fn.Define(name, t, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				return value.NewText(cut(a[0].S, a[1].S)), nil
			}, t, t).Safe().Costs(pairsWork))
		return fs[len(fs)-1]
	}
	//weir:superlinear pairsWork charges for the product of the lengths
	trim("btrim", strings.Trim).
		Describe("Removes the given characters (spaces by default) from both ends.",
			"btrim('xyxtrimyyx', 'xyz')", "trim").
		Example("trim('  both ')", "both")
	//weir:superlinear pairsWork charges for the product of the lengths
	trim("ltrim", strings.TrimLeft).
		Describe("Removes the given characters (spaces by default) from the start.",
			"ltrim('zzzytest', 'xyz')", "test")
	//weir:superlinear pairsWork charges for the product of the lengths
	trim("rtrim", strings.TrimRight).
		Describe("Removes the given characters (spaces by default) from the end.",
			"rtrim('testxxzx', 'xyz')", "test")
	return fs
}

// joined concatenates the output forms of the non-NULL values, separated by sep.
func joined(x *fn.Context, sep string, a []value.Datum) (value.Datum, *value.Error) {
	var b []byte
	first := true
	for _, d := range a {
		if d.IsNull() {
			continue
		}
		if !first {
			b = append(b, sep...)
		}
		first = false
		if b = value.AppendText(b, d); !x.Fits(len(b)) {
			return value.NullDatum, x.TooLong()
		}
	}
	return value.NewText(string(b)), nil
}

func replace(x *fn.Context, s, from, to string) (value.Datum, *value.Error) {
	if from == "" {
		return value.NewText(s), nil
	}
	if !x.Fits(len(s) + substr.Count(s, from)*(len(to)-len(from))) {
		return value.NullDatum, x.TooLong()
	}
	return value.NewText(substr.ReplaceAll(s, from, to)), nil
}

// pad extends s to n characters with fill, or truncates it to n characters.
func pad(x *fn.Context, s string, n int64, fill string, left bool) (value.Datum, *value.Error) {
	n = max(n, 0)
	have := int64(utf8.RuneCountInString(s))
	if n <= have || fill == "" {
		return value.NewText(s[:runeOffset(s, n)]), nil
	}
	if !x.Fits(int(n)) {
		return value.NullDatum, x.TooLong()
	}
	need := n - have
	repeats := need / int64(utf8.RuneCountInString(fill))
	rest := fill[:runeOffset(fill, need%int64(utf8.RuneCountInString(fill)))]
	if !x.Fits(len(s) + int(repeats)*len(fill) + len(rest)) {
		return value.NullDatum, x.TooLong()
	}
	padding := strings.Repeat(fill, int(repeats)) + rest
	if left {
		return value.NewText(padding + s), nil
	}
	return value.NewText(s + padding), nil
}
