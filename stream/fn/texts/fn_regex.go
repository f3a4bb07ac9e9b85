package texts

import (
	"cmp"

	"weir/stream/fn"
	"weir/stream/regex"
	"weir/stream/value"
)

// regexOperators returns ~, ~*, !~ and !~*, and similar_to_escape, which implements SIMILAR TO.
func regexOperators(by compiler) []*fn.Form {
	t := value.Text
	match := func(name, symbol, flags string, want bool) *fn.Form {
		o := regexOptions{by: by, pattern: 1, flags: -1, fixed: flags, name: name}
		return regexFunction(o, value.Bool,
			func(_ *fn.Context, m *regex.Matcher, _ bool, a []value.Datum) (value.Datum, *value.Error) {
				ok, err := m.Match(a[0].S)
				return value.NewBool(ok == want), err
			}, t, t).Infix(symbol)
	}
	return []*fn.Form{
		match("textregexeq", "~", "", true).
			Describe("Tests whether a string matches a regular expression.", "'thomas' ~ 't.*ma'", "t"),
		match("textregexne", "!~", "", false).
			Describe("Tests whether a string does not match a regular expression.", "'thomas' !~ 't.*max'",
				"t"),
		match("texticregexeq", "~*", "i", true).
			Describe("Tests whether a string matches a regular expression, case-insensitively.",
				"'thomas' ~* 'T.*ma'", "t"),
		match("texticregexne", "!~*", "i", false).
			Describe("Tests whether a string does not match a regular expression, case-insensitively.",
				"'thomas' !~* 'T.*ma'", "f"),
		fn.Define("similar_to_escape", t,
			func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				s, err := regex.FromSimilar(a[0].S, `\`)
				return value.NewText(s), err
			}, t).
			Describe("Converts a SIMILAR TO pattern to a regular expression.",
				"'abc' SIMILAR TO '(a|x)b%'", "t").
			Example("similar_to_escape('a%')", "^(?:a.*)$"),
		fn.Define("similar_to_escape", t,
			func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				s, err := regex.FromSimilar(a[0].S, a[1].S)
				return value.NewText(s), err
			}, t, t),
	}
}

// regexFunctions returns the functions that match, extract and split with regular expressions.
func regexFunctions(by compiler) []*fn.Form {
	t := value.Text
	plain := func(name string) regexOptions {
		return regexOptions{by: by, pattern: 1, flags: -1, name: name}
	}
	flagged := func(name string) regexOptions {
		return regexOptions{by: by, pattern: 1, flags: 2, name: name}
	}
	match := func(
		x *fn.Context, m *regex.Matcher, _ bool, a []value.Datum,
	) (value.Datum, *value.Error) {
		loc, err := m.Find(a[0].S, 0)
		if err != nil || loc == nil {
			return value.NullDatum, err
		}
		return x.ArrayResult(t, groupTexts(a[0].S, loc))
	}
	like := func(
		_ *fn.Context, m *regex.Matcher, _ bool, a []value.Datum,
	) (value.Datum, *value.Error) {
		ok, err := m.Match(a[0].S)
		return value.NewBool(ok), err
	}
	split := func(
		x *fn.Context, m *regex.Matcher, _ bool, a []value.Datum,
	) (value.Datum, *value.Error) {
		parts, err := splitRegex(x, m, a[0].S)
		if err != nil {
			return value.NullDatum, err
		}
		return x.ArrayResult(t, parts)
	}
	return []*fn.Form{
		regexFunction(plain("regexp_match"), fn.ArrayOf(t), match, t, t).
			Describe(
				"Returns the captured substrings of the first match, or the entire match if there are no "+
					"groups.",
				"regexp_match('foobarbequebaz', '(bar)(beque)')", "{bar,beque}"),
		regexFunction(flagged("regexp_match"), fn.ArrayOf(t), match, t, t, t),
		regexFunction(plain("regexp_like"), value.Bool, like, t, t),
		regexFunction(flagged("regexp_like"), value.Bool, like, t, t, t).
			Describe("Tests whether a string matches a regular expression, with optional flags.",
				"regexp_like('Hello World', 'world$', 'i')", "t"),
		regexFunction(plain("regexp_split_to_array"), fn.ArrayOf(t), split, t, t).
			Describe("Splits a string into an array, using a regular expression as the delimiter.",
				`regexp_split_to_array('hello world', '\s+')`, "{hello,world}"),
		regexFunction(flagged("regexp_split_to_array"), fn.ArrayOf(t), split, t, t, t),
		regexFunction(plain("substring"), t, substringMatch, t, t).
			Example("substring('Thomas' FROM '...$')", "mas"),
		substringSimilar(by),
	}
}

// substringMatch implements substring(s FROM pattern). It returns the first capture group, or the
// entire match if the pattern has no groups.
func substringMatch(
	_ *fn.Context, m *regex.Matcher, _ bool, a []value.Datum,
) (value.Datum, *value.Error) {
	loc, err := m.Find(a[0].S, 0)
	if err != nil || loc == nil {
		return value.NullDatum, err
	}
	switch {
	case len(loc) == 2:
		return value.NewText(a[0].S[loc[0]:loc[1]]), nil
	case loc[2] < 0:
		return value.NullDatum, nil
	}
	return value.NewText(a[0].S[loc[2]:loc[3]]), nil
}

// substringSimilar returns substring(s SIMILAR pattern ESCAPE e).
func substringSimilar(by compiler) *fn.Form {
	t := value.Text
	o := regexOptions{by: by, pattern: 1, flags: -1, name: "substring"}
	call := func(x *fn.Context, a []value.Datum, text string) (value.Datum, *value.Error) {
		if err := cmp.Or(x.ChargeBytes(len(text)), x.ChargePattern(text)); err != nil {
			return value.NullDatum, err
		}
		p, err := o.compile(text, "")
		if err != nil {
			return value.NullDatum, err
		}
		return substringMatch(x, x.Matcher(p.re), false, a)
	}
	return fn.Define("substring", t, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		text, err := regex.FromSimilar(a[1].S, a[2].S)
		if err != nil {
			return value.NullDatum, err
		}
		return call(x, a, text)
	}, t, t, t).Costs(fn.Work{Call: patternWork.Recompile, Steps: true}).
		Example(`substring('Thomas' SIMILAR '%#"o_a#"_' ESCAPE '#')`, "oma")
}

func splitRegex(x *fn.Context, m *regex.Matcher, s string) ([]value.Datum, *value.Error) {
	var parts []value.Datum
	last := 0
	err := eachMatch(x, m, s, 0, true, func(loc []int) bool {
		parts = append(parts, value.NewText(s[last:loc[0]]))
		last = loc[1]
		return x.FitsArray(len(parts) + 1)
	})
	if err == nil && !x.FitsArray(len(parts)+1) {
		err = x.ArrayTooLong()
	}
	return append(parts, value.NewText(s[last:])), err
}

// regexSets returns regexp_matches and regexp_split_to_table.
func regexSets(by compiler) []*fn.SetForm {
	t := value.Text
	matches := regexOptions{by: by, pattern: 1, flags: -1, global: true, name: "regexp_matches"}
	split := regexOptions{by: by, pattern: 1, flags: -1, name: "regexp_split_to_table"}
	matchRows := func(x *fn.Context, a []value.Datum, emit func([]value.Datum)) *value.Error {
		return emitMatches(x, &matches, a, emit)
	}
	splitRows := func(x *fn.Context, a []value.Datum, emit func([]value.Datum)) *value.Error {
		p, err := split.compile(a[1].S, flagsAt(a))
		if err != nil {
			return err
		}
		parts, err := splitRegex(x, x.Matcher(p.re), a[0].S)
		if err != nil {
			return err
		}
		return fn.EmitAll(parts, emit)
	}
	var fs []*fn.SetForm
	for _, args := range [][]fn.Shape{{t, t}, {t, t, t}} {
		each := fn.SetForm{
			Name: matches.name, Args: args, Rows: matchRows, Work: patternWork,
			Columns: fn.OneColumn(matches.name, value.ArrayOf(value.Of(t))),
		}
		parts := fn.SetForm{
			Name: split.name, Args: args, Rows: splitRows, Work: patternWork,
			Columns: fn.OneColumn(split.name, value.Of(t)),
		}
		fs = append(fs,
			each.Describe("Returns a row with the captured substrings of the first match, or with the "+
				"g flag, one row for each match.",
				"regexp_matches('foobarbequebaz', 'ba.', 'g')", "{bar}\n{baz}"),
			parts.Describe("Splits a string into rows, using a regular expression as the delimiter.",
				`regexp_split_to_table('hello world', '\s+')`, "hello\nworld"))
	}
	return fs
}

// flagsAt returns the flags in the optional third argument.
func flagsAt(a []value.Datum) string {
	if len(a) > 2 {
		return a[2].S
	}
	return ""
}

func emitMatches(
	x *fn.Context, o *regexOptions, a []value.Datum, emit func([]value.Datum),
) *value.Error {
	p, err := o.compile(a[1].S, flagsAt(a))
	if err != nil {
		return err
	}
	var fault *value.Error
	err = eachMatch(x, x.Matcher(p.re), a[0].S, 0, false, func(loc []int) bool {
		size := 0
		for i := 2; i < len(loc); i += 2 { // nested groups repeat the text
			size += loc[i+1] - loc[i]
		}
		if fault = x.ChargeBytes(size); fault != nil {
			return false
		}
		emit([]value.Datum{value.NewArray(value.Of(value.Text), groupTexts(a[0].S, loc))})
		return p.global
	})
	return cmp.Or(err, fault)
}
