package texts

import (
	"strconv"
	"strings"
	"unicode/utf8"

	"weir/stream/fn"
	"weir/stream/value"
)

// textMore are functions of texts and characters.
func textMore() []*fn.Form {
	t, i4 := value.Text, value.Int4
	fs := []*fn.Form{
		fn.Define("overlay", t, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return overlay(x, a[0].S, a[1].S, a[2].I, int64(utf8.RuneCountInString(a[1].S)))
		}, t, t, i4).
			Describe("Replaces the substring at a position. By default it has the replacement's "+
				"length.",
				"overlay('Txxxxas' PLACING 'hom' FROM 2 FOR 4)", "Thomas"),
		fn.Define("overlay", t, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return overlay(x, a[0].S, a[1].S, a[2].I, a[3].I)
		}, t, t, i4, i4),
		fn.Define("translate", t, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return x.TextResult(translate(a[0].S, a[1].S, a[2].S))
		}, t, t, t).Costs(pairsWork).
			Describe(
				"Replaces each character in one set with the corresponding one in another, or deletes it "+
					"if there is none.",
				"translate('12345', '143', 'ax')", "a2x5"),
		textMap("initcap", initcap).
			Describe("Converts the first letter of each word to upper case and the rest to lower case.",
				"initcap('hi THOMAS')", "Hi Thomas"),
		fn.Define("ascii", i4, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			if a[0].S == "" {
				return value.NewInt4(0), nil
			}
			r, _ := utf8.DecodeRuneInString(a[0].S)
			return value.NewInt4(r), nil
		}, t).Safe().
			Describe("Returns the Unicode code point of the first character.", "ascii('x')", "120"),
		fn.Define("chr", t, chr, i4).
			Describe("Returns the character with the given Unicode code point.", "chr(65)", "A"),
		measure("bit_length", t, func(b []byte) int { return 8 * len(b) }).
			Describe("Returns the number of bits in a string or bytea.", "bit_length('jose')", "32"),
		measure("bit_length", value.Bytea, func(b []byte) int { return 8 * len(b) }),
	}
	for _, k := range []fn.Shape{value.Int4, value.Int8} {
		fs = append(fs,
			fn.Define("to_hex", t, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				u := uint64(a[0].I)
				if k == value.Int4 {
					u = uint64(uint32(a[0].I))
				}
				return value.NewText(strconv.FormatUint(u, 16)), nil
			}, k).Safe().
				Describe("Converts an integer to hexadecimal.", "to_hex(2147483647)", "7fffffff"))
	}
	return fs
}

// overlay replaces length characters from start (1 is the first) by with.
func overlay(x *fn.Context, s, with string, start, length int64) (value.Datum, *value.Error) {
	if start <= 0 {
		return value.NullDatum, &value.Error{
			SQLState: value.StateSubstring, Msg: "negative substring length not allowed",
		}
	}
	rest := start + length
	if _, ok := fn.Int32Of(rest); !ok {
		return value.NullDatum, value.ErrInt4Range
	}
	return x.TextResult(substring(s, 1, start) + with + substring(s, rest, maxEnd))
}

// translate replaces each character of from by the one at its place in to, or removes it.
func translate(s, from, to string) string {
	with := map[rune]string{}
	for _, r := range from {
		repl := ""
		if to != "" {
			n := fn.RuneLen(to)
			repl, to = to[:n], to[n:]
		}
		if _, known := with[r]; !known {
			with[r] = repl
		}
	}
	var b strings.Builder
	for _, r := range s {
		if repl, ok := with[r]; ok {
			b.WriteString(repl)
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}

// initcap writes the first of each run of ASCII letters and digits in upper case, others in lower.
func initcap(s string) string {
	b := []byte(s)
	inside := false
	for i, c := range b {
		switch {
		case c >= 'a' && c <= 'z' && !inside, c >= 'A' && c <= 'Z' && inside:
			b[i] = c ^ 0x20
		}
		inside = c|0x20 >= 'a' && c|0x20 <= 'z' || c >= '0' && c <= '9'
	}
	return string(b)
}

func chr(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	switch n := a[0].I; {
	case n < 0:
		return value.NullDatum, &value.Error{
			SQLState: value.StateTooLarge,
			Msg:      "character number must be positive",
		}
	case n == 0:
		return value.NullDatum, &value.Error{
			SQLState: value.StateTooLarge,
			Msg:      "null character not permitted",
		}
	case n > utf8.MaxRune:
		return value.NullDatum, value.Errorf(value.StateTooLarge,
			"requested character too large for encoding: %d", uint32(n))
	case !utf8.ValidRune(rune(n)):
		return value.NullDatum, value.Errorf(value.StateTooLarge,
			"requested character not valid for encoding: %d", n)
	default:
		return value.NewText(string(rune(n))), nil
	}
}
