package texts

import (
	"encoding/binary"
	"math/bits"
	"strings"
	"unicode/utf8"

	"weir/internal/substr"
	"weir/stream/fn"
	"weir/stream/value"
)

// textMap defines a function from text to text.
func textMap(name string, op func(string) string) *fn.Form {
	return fn.Define(name, value.Text,
		func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return x.TextResult(op(a[0].S))
		}, value.Text)
}

// textFunctions returns the basic functions for length, substrings and case. Characters are code
// points, and case mapping covers only ASCII, as in the C collation.
func textFunctions() []*fn.Form {
	t, i4 := value.Text, value.Int4
	fs := []*fn.Form{
		measure("length", value.Text, utf8.RuneCount).Also("char_length", "character_length").
			Describe("Returns the number of characters in a string, or of bytes in a bytea.",
				"length('josé')", "4"),
		measure("octet_length", value.Text, func(b []byte) int { return len(b) }).
			Describe("Returns the number of bytes in a string or bytea.", "octet_length('josé')", "5"),
		measure("length", value.Bytea, func(b []byte) int { return len(b) }),
		measure("octet_length", value.Bytea, func(b []byte) int { return len(b) }),
		caseMap("lower", 'A', 'Z').
			Describe("Converts a string to lower case.", "lower('TOM')", "tom"),
		caseMap("upper", 'a', 'z').
			Describe("Converts a string to upper case.", "upper('tom')", "TOM"),
		textMap("reverse", reverse).
			Describe("Reverses the order of the characters in a string.", "reverse('abcde')", "edcba"),
		fn.Define("substring", t, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return value.NewText(substring(a[0].S, a[1].I, maxEnd)), nil
		}, t, i4).Safe().Also("substr").
			Describe("Extracts the substring of a string or bytea at a given position, or the substring "+
				"that matches a pattern.",
				"substring('Thomas' FROM 2 FOR 3)", "hom"),
		fn.Define("substring", t, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			end, err := substringEnd(a[1].I, a[2].I)
			return value.NewText(substring(a[0].S, a[1].I, end)), err
		}, t, i4, i4),
		fn.Define("left", t, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			n := fromEnd(a[0].S, a[1].I)
			return value.NewText(a[0].S[:runeOffset(a[0].S, n)]), nil
		}, t, i4).Safe().
			Describe("Returns the first n characters, or all but the last -n if n is negative.",
				"left('abcde', 2)", "ab").
			Example("left('abcde', -2)", "abc"),
		fn.Define("right", t, right, t, i4).Safe().
			Describe("Returns the last n characters, or all but the first -n if n is negative.",
				"right('abcde', 2)", "de").
			Example("right('abcde', -2)", "cde"),
	}
	fs = append(fs, byteaFunctions()...)
	return append(fs, searchFunctions()...)
}

func right(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	if a[1].I == 0 {
		return value.NewText(""), nil
	}
	return value.NewText(a[0].S[runeOffset(a[0].S, fromEnd(a[0].S, -a[1].I)):]), nil
}

// measure defines a function that returns a count, such as the length, for a text or bytea.
//
//go:noinline // if it were inlined, the calls in its closures would not be
func measure(name string, k value.Kind, count func([]byte) int) *fn.Form {
	return fn.Define(name, value.Int4,
		func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return value.NewInt(value.Int4, int64(count([]byte(a[0].S)))), nil
		}, k).Safe().Fast(func(c *fn.KernelCall) {
		o := c.Args[0]
		for i := range c.Rows {
			c.Out.Ints[i] = int64(count(o.Vec.Text(i & o.Mask)))
		}
	})
}

// caseMap defines a function that toggles the case of the ASCII letters from lo to hi. The result
// has the same length as the input.
func caseMap(name string, lo, hi byte) *fn.Form {
	return textMap(name, func(s string) string { return fn.MapASCII(s, lo, hi) }).Building(
		func(x *fn.Context, dst []byte, args []fn.Operand, i int) ([]byte, *value.Error) {
			s := args[0].Text(i)
			if !x.Fits(len(s)) {
				return nil, x.TooLong()
			}
			return fn.AppendASCII(dst, s, lo, hi), nil
		})
}

func reverse(s string) string {
	b := make([]byte, len(s))
	at := len(b)
	for s != "" {
		n := fn.RuneLen(s)
		at -= n
		copy(b[at:], s[:n])
		s = s[n:]
	}
	return string(b)
}

// runeOffset returns the byte offset of character n, or len(s) if s is shorter.
func runeOffset(s string, n int64) int {
	at := 0
	for ; n > 0 && at < len(s); n-- {
		at += fn.RuneLen(s[at:])
	}
	return at
}

// fromEnd converts a count that may be negative, meaning all but the last -n characters, to the
// length of a prefix of s.
func fromEnd(s string, n int64) int64 {
	if n < 0 {
		return max(n+int64(utf8.RuneCountInString(s)), 0)
	}
	return n
}

// maxEnd is a position beyond the end of any text.
const maxEnd = 1 << 40

// substringEnd returns the position just past the end of a substring. It fails with SQLSTATE 22011
// if length is negative.
func substringEnd(start, length int64) (int64, *value.Error) {
	if length < 0 {
		return 0, &value.Error{
			SQLState: value.StateSubstring, Msg: "negative substring length not allowed",
		}
	}
	return start + length, nil
}

// substring returns the characters in the half-open range [start, end), counted from 1.
func substring(s string, start, end int64) string {
	start = max(start, 1)
	if end <= start {
		return ""
	}
	s = s[runeOffset(s, start-1):]
	return s[:runeOffset(s, end-start)]
}

func byteaFunctions() []*fn.Form {
	b, i4 := value.Bytea, value.Int4
	cut := func(s string, start, end int64) value.Datum {
		start = min(max(start, 1), int64(len(s))+1)
		end = min(max(end, start), int64(len(s))+1)
		return value.NewBytea([]byte(s[start-1 : end-1]))
	}
	return []*fn.Form{
		fn.Define("substring", b, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return cut(a[0].S, a[1].I, maxEnd), nil
		}, b, i4).Safe(),
		fn.Define("substring", b, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			end, err := substringEnd(a[1].I, a[2].I)
			return cut(a[0].S, a[1].I, end), err
		}, b, i4, i4),
		fn.Define("concat_op", b, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			if !x.Fits(len(a[0].S) + len(a[1].S)) {
				return value.NullDatum, x.TooLong()
			}
			return value.NewBytea([]byte(a[0].S + a[1].S)), nil
		}, b, b),
	}
}

// searchFunctions returns the functions that search for one text within another.
func searchFunctions() []*fn.Form {
	t, i4 := value.Text, value.Int4
	return []*fn.Form{
		fn.Define("position", i4, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			at := substr.Index(a[0].S, a[1].S)
			if at >= 0 {
				at = utf8.RuneCountInString(a[0].S[:at]) + 1
			}
			return value.NewInt(i4, int64(max(at, 0))), nil
		}, t, t).Safe().Also("strpos").
			Describe("Returns the position of a substring in a string or bytea, counted from 1, or 0 if it "+
				"is not present.",
				"position('om' IN 'Thomas')", "3").
			Example("strpos('Thomas', 'om')", "3"),
		fn.Define("starts_with", value.Bool,
			func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				return value.NewBool(strings.HasPrefix(a[0].S, a[1].S)), nil
			}, t, t).Safe().Operator("^@").
			Describe("Tests whether a string starts with a prefix.", "starts_with('alphabet', 'alph')", "t").
			Example("'alphabet' ^@ 'alph'", "t"),
		fn.Define("split_part", t, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			s, err := splitPart(a[0].S, a[1].S, a[2].I)
			return value.NewText(s), err
		}, t, t, i4).Building(appendPart).
			Describe(
				"Splits a string at a delimiter and returns the nth field, counting from the end if "+
					"n is negative.",
				"split_part('abc,def,ghi', ',', 2)", "def").
			Example("split_part('abc,def,ghi', ',', -1)", "ghi"),
	}
}

// appendPart is the appender for split_part. Fields are usually short, so it finds a one-byte
// separator with an inline loop over words rather than a function call.
func appendPart(_ *fn.Context, dst []byte, args []fn.Operand, i int) ([]byte, *value.Error) {
	s, sep, n := args[0].Text(i), args[1].Text(i), args[2].Vec.Ints[i&args[2].Mask]
	if len(sep) != 1 || n <= 0 {
		part, err := splitPart(string(s), string(sep), n)
		return append(dst, part...), err
	}
	from, at := 0, 0
	for ; at+8 <= len(s); at += 8 {
		const low = 0x7F7F7F7F7F7F7F7F
		x := binary.LittleEndian.Uint64(s[at:]) ^ 0x0101010101010101*uint64(sep[0])
		// found has a bit for each byte of x that is zero.
		for found := ^(x&low + low | x | low); found != 0; found &= found - 1 {
			end := at + bits.TrailingZeros64(found)/8
			if n--; n == 0 {
				return append(dst, s[from:end]...), nil
			}
			from = end + 1
		}
	}
	for ; at < len(s); at++ {
		if s[at] != sep[0] {
			continue
		}
		if n--; n == 0 {
			return append(dst, s[from:at]...), nil
		}
		from = at + 1
	}
	if n == 1 {
		dst = append(dst, s[from:]...)
	}
	return dst, nil
}

// splitPart splits s at sep and returns field n, counted from 1, or from the end if n is negative.
func splitPart(s, sep string, n int64) (string, *value.Error) {
	switch {
	case n == 0:
		return "", &value.Error{
			SQLState: value.StateBadParameter, Msg: "field position must not be zero",
		}
	case s == "":
		return "", nil
	case sep == "":
		if n == 1 || n == -1 {
			return s, nil
		}
		return "", nil
	}
	if n < 0 {
		if n += int64(substr.Count(s, sep)) + 2; n <= 0 {
			return "", nil
		}
	}
	for ; n > 1; n-- {
		_, rest, found := substr.Cut(s, sep)
		if !found {
			return "", nil
		}
		s = rest
	}
	s, _, _ = substr.Cut(s, sep)
	return s, nil
}
