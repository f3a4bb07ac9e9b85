package texts

import (
	"cmp"
	"unicode/utf8"

	"weir/stream/fn"
	"weir/stream/regex"
	"weir/stream/value"
)

// badArgument is the refusal of a parameter.
func badArgument(name string, v int64) *value.Error {
	return value.Errorf(value.StateBadParameter, "invalid value for parameter %q: %d", name, v)
}

// startOffset is the byte offset of character start (from 1); len(s)+1 beyond the text.
func startOffset(s string, start int64) int {
	if start-1 > int64(utf8.RuneCountInString(s)) {
		return len(s) + 1
	}
	return runeOffset(s, start-1)
}

// checkPositions judges the start, the number of the match (from least) and of the group, and
// which end is asked for; an index of 0 means that there is no such argument.
func checkPositions(start, n, end, group int, least int64) func(a []value.Datum) *value.Error {
	return func(a []value.Datum) *value.Error {
		if v := intAt(a, start, 1); v <= 0 {
			return badArgument("start", v)
		}
		if v := intAt(a, n, least); n > 0 && v < least {
			return badArgument("n", v)
		}
		if v := intAt(a, end, 0); end > 0 && v != 0 && v != 1 {
			return badArgument("endoption", v)
		}
		if v := intAt(a, group, 0); group > 0 && v < 0 {
			return badArgument("subexpr", v)
		}
		return nil
	}
}

// regexPositions are regexp_count, regexp_instr, regexp_substr and regexp_replace, whose optional
// arguments are numbers with the flags among them.
func regexPositions(by compiler) []*fn.Form {
	t, i4 := value.Text, value.Int4
	var fs []*fn.Form
	add := func(
		name string, ret fn.Shape, fn regexScalar, args []fn.Shape, flags int,
		check func(a []value.Datum) *value.Error,
	) *fn.Form {
		for n := 2; n <= len(args); n++ {
			o := regexOptions{by: by, pattern: 1, flags: -1, name: name, check: check}
			if n > flags {
				o.flags = flags
			}
			fs = append(fs, regexFunction(o, ret, fn, args[:n]...))
		}
		return fs[len(fs)-1]
	}
	add("regexp_count", i4, regexCount, []fn.Shape{t, t, i4, t}, 3, checkPositions(2, 0, 0, 0, 0)).
		Describe("Counts the matches of a regular expression, optionally from a start position.",
			`regexp_count('123456789012', '\d\d\d', 2)`, "3")
	add("regexp_instr", i4, regexInstr, []fn.Shape{t, t, i4, i4, i4, t, i4}, 5,
		checkPositions(2, 3, 4, 6, 1)).
		Describe(
			"Returns the position of a regular expression match or capture group, or 0 if there "+
				"is none.",
			"regexp_instr('ABCDEF', 'c(.)(..)', 1, 1, 0, 'i')", "3").
		Example("regexp_instr('ABCDEF', 'c(.)(..)', 1, 1, 0, 'i', 2)", "5")
	add("regexp_substr", t, regexSubstr, []fn.Shape{t, t, i4, i4, t, i4}, 4,
		checkPositions(2, 3, 0, 5, 1)).
		Describe("Returns the substring of a regular expression match or capture group.",
			"regexp_substr('ABCDEF', 'c(.)(..)', 1, 1, 'i')", "CDEF").
		Example("regexp_substr('ABCDEF', 'c(.)(..)', 1, 1, 'i', 2)", "EF")
	return append(fs, regexReplacers(by)...)
}

// regexReplacers are regexp_replace.
func regexReplacers(by compiler) []*fn.Form {
	t, i4 := value.Text, value.Int4
	var fs []*fn.Form
	o := regexOptions{by: by, pattern: 1, flags: -1, global: true, name: "regexp_replace"}
	o.check = checkPositions(3, 4, 0, 0, 0)
	for n := 3; n <= 6; n++ {
		if n == 6 {
			o.flags = 5
		}
		fs = append(fs, regexFunction(o, t, regexReplace, []fn.Shape{t, t, t, i4, i4, t}[:n]...))
	}
	o.flags = 3
	return append(fs, regexFunction(o, t, regexReplace, t, t, t, t).
		Describe("Replaces the first match of a regular expression, all matches with the g flag, or the "+
			"nth match.",
			"regexp_replace('Thomas', '.[mN]a.', 'M')", "ThM").
		Example(`regexp_replace('foobarbaz', 'b(..)', 'X\1Y', 'g')`, "fooXarYXazY"))
}

// intAt is integer argument i, or what it is if it is missing.
func intAt(a []value.Datum, i int, missing int64) int64 {
	if i < len(a) && a[i].Kind == value.Int4 {
		return a[i].I
	}
	return missing
}

func regexCount(
	x *fn.Context, m *regex.Matcher, _ bool, a []value.Datum,
) (value.Datum, *value.Error) {
	n := int32(0)
	err := eachMatch(x, m, a[0].S, startOffset(a[0].S, intAt(a, 2, 1)), false, func([]int) bool {
		n++
		return true
	})
	return value.NewInt4(n), err
}

// nthMatch returns the place of a group of match number n, nil if there is none. Of a pattern
// without groups group 1 is the match.
func nthMatch(
	x *fn.Context, m *regex.Matcher, s string, start, n, group int64,
) (loc []int, err *value.Error) {
	groups := m.Regexp().Groups()
	if groups == 0 && group == 1 {
		group = 0
	}
	err = eachMatch(x, m, s, startOffset(s, start), false, func(l []int) bool {
		n--
		loc = l
		return n > 0
	})
	if err != nil || n > 0 || group > int64(groups) || loc[2*group] < 0 {
		return nil, err
	}
	return loc[2*group : 2*group+2], nil
}

func regexInstr(
	x *fn.Context, m *regex.Matcher, _ bool, a []value.Datum,
) (value.Datum, *value.Error) {
	end := intAt(a, 4, 0)
	loc, err := nthMatch(x, m, a[0].S, intAt(a, 2, 1), intAt(a, 3, 1), intAt(a, 6, 0))
	if err != nil {
		return value.NullDatum, err
	}
	if loc == nil {
		return value.NewInt4(0), nil
	}
	return value.NewInt4(int32(utf8.RuneCountInString(a[0].S[:loc[end]]) + 1)), nil
}

func regexSubstr(
	x *fn.Context, m *regex.Matcher, _ bool, a []value.Datum,
) (value.Datum, *value.Error) {
	loc, err := nthMatch(x, m, a[0].S, intAt(a, 2, 1), intAt(a, 3, 1), intAt(a, 5, 0))
	if err != nil || loc == nil {
		return value.NullDatum, err
	}
	return value.NewText(a[0].S[loc[0]:loc[1]]), nil
}

// regexReplace replaces match number N, all of them for 0: N is the fifth argument, else 0 under
// the flag g and 1 without. Source: replace_text_regexp of PostgreSQL's varlena.c.
func regexReplace(
	x *fn.Context, m *regex.Matcher, global bool, a []value.Datum,
) (value.Datum, *value.Error) {
	s, with := a[0].S, a[2].S
	n := int64(1)
	if global {
		n = 0
	}
	n = intAt(a, 4, n)
	from := startOffset(s, intAt(a, 3, 1))
	var out []byte
	var fault *value.Error
	copied, count := 0, int64(0)
	err := eachMatch(x, m, s, from, false, func(loc []int) bool {
		if count++; n > 0 && count != n {
			return true
		}
		if fault = x.ChargeBytes(len(with)); fault != nil { // it may refer only to empty groups
			return false
		}
		out = append(out, s[copied:loc[0]]...)
		out = appendReplacement(x, out, s, with, loc)
		copied = loc[1]
		return n == 0 && x.Fits(len(out))
	})
	if err = cmp.Or(err, fault); err != nil {
		return value.NullDatum, err
	}
	return x.TextResult(string(append(out, s[copied:]...)))
}

// appendReplacement writes the replacement: \1 to \9 are groups, \& the match, \\ a backslash.
func appendReplacement(x *fn.Context, out []byte, s, with string, loc []int) []byte {
	for i := 0; i < len(with) && x.Fits(len(out)); i++ {
		c := with[i]
		if c != '\\' || i+1 == len(with) {
			out = append(out, c)
			continue
		}
		i++
		group := -1
		switch d := with[i]; {
		case d >= '1' && d <= '9':
			group = int(d - '0')
		case d == '&':
			group = 0
		case d == '\\':
			out = append(out, '\\')
			continue
		default:
			out = append(out, '\\')
			i--
			continue
		}
		if 2*group < len(loc) && loc[2*group] >= 0 {
			out = append(out, s[loc[2*group]:loc[2*group+1]]...)
		}
	}
	return out
}
