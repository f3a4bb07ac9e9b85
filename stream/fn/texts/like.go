package texts

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"weir/internal/substr"
	"weir/stream/fn"
	"weir/stream/value"
)

// MaxPattern is the maximum length of a LIKE pattern in bytes. It is limited because matching takes
// time proportional to the text length times the pattern length.
const MaxPattern = 1024

var (
	errLikeEnd = &value.Error{
		SQLState: value.StateBadEscape, Msg: "LIKE pattern must not end with escape character",
	}
	errEscapeLength = &value.Error{
		SQLState: value.StateBadEscape, Msg: "invalid escape string",
	}
	errPatternLength = &value.Error{
		SQLState: value.StateTooLarge, Msg: "LIKE pattern is longer than 1024 bytes",
	}
)

// matched is the result of one matching step.
type matched int8

const (
	matchNo    matched = iota
	matchYes           // the entire text matches
	matchAbort         // no match here or at any later position of the text
	matchBad           // the pattern ends with the escape character
)

// likeFunctions returns the forms of LIKE and ILIKE, with and without an escape character as the
// third argument. ILIKE folds only ASCII letters.
func likeFunctions() []*fn.Form {
	exact := func(text, pattern string) matched { return matchLike(text, pattern, false) }
	folded := func(text, pattern string) matched { return matchLike(text, pattern, true) }
	return []*fn.Form{
		likePlain("like", false, false).Operator("~~").As("%s LIKE %s").
			Describe(
				"Tests whether a string matches a pattern, in which % matches any characters and _ exactly "+
					"one.",
				"'abc' LIKE 'a%'", "t"),
		likePlain("not_like", false, true).Operator("!~~").As("%s NOT LIKE %s").
			Describe("Tests whether a string does not match a LIKE pattern.", "'abc' NOT LIKE 'a_'", "t"),
		likePlain("ilike", true, false).Operator("~~*").As("%s ILIKE %s").
			Describe("Tests whether a string matches a LIKE pattern, case-insensitively.",
				"'ABC' ILIKE 'a%'", "t"),
		likePlain("not_ilike", true, true).Operator("!~~*").As("%s NOT ILIKE %s").
			Describe("Tests whether a string does not match an ILIKE pattern.", "'ABC' NOT ILIKE 'b%'", "t"),
		likeEscaped("like", false, exact).
			Example("'50%' LIKE '%#%' ESCAPE '#'", "t"),
		likeEscaped("not_like", true, exact),
		likeEscaped("ilike", false, folded), likeEscaped("not_ilike", true, folded),
	}
}

// plainLike returns a fast test, and the literal to pass to it, for a pattern that has only
// literals and %. It returns nil for any other pattern.
func plainLike(pattern []byte) (test func(text, part []byte) bool, part []byte) {
	if len(pattern) > MaxPattern || bytes.ContainsAny(pattern, `_\`) {
		return nil, nil
	}
	part, anyStart := bytes.CutPrefix(pattern, []byte("%"))
	part, anyEnd := bytes.CutSuffix(part, []byte("%"))
	switch {
	case bytes.Contains(part, []byte("%")):
		parts := bytes.Split(pattern, []byte("%"))
		return func(text, _ []byte) bool { return containsInOrder(text, parts) }, nil
	case anyStart && anyEnd:
		return substr.ContainsBytes, part
	case anyStart:
		return bytes.HasSuffix, part
	case anyEnd:
		return bytes.HasPrefix, part
	}
	return bytes.Equal, part
}

// containsInOrder reports whether a text begins with the first part, ends with the last, and has
// the others in between, without overlaps.
func containsInOrder(text []byte, parts [][]byte) bool {
	last := len(parts) - 1
	text, ok := bytes.CutPrefix(text, parts[0])
	for i := 1; ok && i < last; i++ {
		at := substr.IndexBytes(text, parts[i])
		if ok = at >= 0; ok {
			text = text[at+len(parts[i]):]
		}
	}
	return ok && bytes.HasSuffix(text, parts[last])
}

func likePlain(name string, fold, not bool) *fn.Form {
	t := value.Text
	return fn.Define(name, value.Bool,
		func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			ok, err := like(a[0].S, a[1].S, fold)
			return value.NewBool(ok != not), err
		}, t, t).Fast(func(c *fn.KernelCall) {
		s, p := c.Args[0], c.Args[1]
		var plain func(text, part []byte) bool
		var part []byte
		if p.Mask == 0 && !fold {
			plain, part = plainLike(p.Vec.Text(0))
		}
		for i := range c.Rows {
			var ok bool
			var err *value.Error
			if text := s.Vec.Text(i & s.Mask); plain != nil {
				ok = plain(text, part)
			} else {
				ok, err = like(text, p.Vec.Text(i&p.Mask), fold)
			}
			if ok != not {
				c.Out.Ints[i] = 1
			}
			if err != nil {
				c.Fail(i, err)
			}
		}
	})
}

func likeEscaped(name string, not bool, match func(text, pattern string) matched) *fn.Form {
	t := value.Text
	return fn.Define(name, value.Bool,
		func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			if a[1].IsNull() || a[2].IsNull() {
				return value.NullDatum, nil
			}
			if len(a[1].S) > MaxPattern {
				return value.NullDatum, errPatternLength
			}
			p, err := escapePattern(a[1].S, a[2].S)
			if err != nil {
				return value.NullDatum, err
			}
			if a[0].IsNull() { // as in PostgreSQL, checked after validating the pattern
				return value.NullDatum, nil
			}
			ok, err := likeResult(match(a[0].S, p))
			return value.NewBool(ok != not), err
		}, t, t, t).Callable()
}

// escapePattern rewrites a pattern with the escape character esc to use backslash escapes. An empty
// esc means that the pattern has no escape character. It follows do_like_escape in PostgreSQL's
// like_match.c.
func escapePattern(p, esc string) (string, *value.Error) {
	switch {
	case esc == "":
		return strings.ReplaceAll(p, `\`, `\\`), nil
	case utf8.RuneCountInString(esc) != 1:
		return "", errEscapeLength
	case esc == `\`:
		return p, nil
	}
	var b strings.Builder
	after := false
	for p != "" {
		switch {
		case !after && strings.HasPrefix(p, esc):
			b.WriteByte('\\')
			p, after = p[len(esc):], true
			continue
		case p[0] == '\\':
			b.WriteByte('\\')
			if !after {
				b.WriteByte('\\')
			}
			p = p[1:]
		default:
			_, n := utf8.DecodeRuneInString(p)
			b.WriteString(p[:n])
			p = p[n:]
		}
		after = false
	}
	return b.String(), nil
}

func like[S, P fn.BytesOrString](text S, pattern P, fold bool) (bool, *value.Error) {
	if len(pattern) > MaxPattern {
		return false, errPatternLength
	}
	return likeResult(matchLike(text, pattern, fold))
}

func likeResult(m matched) (bool, *value.Error) {
	if m == matchBad {
		return false, errLikeEnd
	}
	return m == matchYes, nil
}

// foldByte returns c, converted to ASCII lower case if fold is set.
func foldByte(c byte, fold bool) byte {
	if fold && c >= 'A' && c <= 'Z' {
		return c + 'a' - 'A'
	}
	return c
}

// matchLike matches t against the backslash-escaped pattern p. It follows MatchText in PostgreSQL's
// like_match.c, except that it soon gives up backtracking for an automaton.
func matchLike[S, P fn.BytesOrString](t S, p P, fold bool) matched {
	m, _ := matchFrom(t, p, fold)
	return m
}

// matchFrom is matchLike. With matchNo, it returns the number of bytes of p that it did not reach.
func matchFrom[S, P fn.BytesOrString](t S, p P, fold bool) (m matched, left int) {
	for len(t) > 0 && len(p) > 0 {
		switch p[0] {
		case '\\':
			if len(p) == 1 {
				return matchBad, 0
			}
			if p = p[1:]; foldByte(p[0], fold) != foldByte(t[0], fold) {
				return matchNo, len(p)
			}
			t, p = t[1:], p[1:]
		case '%':
			return matchRest(t, p[1:], fold), 0
		case '_':
			t, p = t[fn.RuneLen(t):], p[1:]
		default:
			if foldByte(p[0], fold) != foldByte(t[0], fold) {
				return matchNo, len(p)
			}
			t, p = t[1:], p[1:]
		}
	}
	if len(t) > 0 {
		return matchNo, 0
	}
	for len(p) > 0 && p[0] == '%' {
		p = p[1:]
	}
	if len(p) == 0 {
		return matchYes, 0
	}
	return matchAbort, 0
}

// maxBacktracking is the number of matched bytes that matchRest discards before it sets up the
// automaton, which takes about as long.
const maxBacktracking = 24

// matchRest matches p, the rest of a pattern after a %, against the suffixes of t.
func matchRest[S, P fn.BytesOrString](t S, p P, fold bool) matched {
	for len(p) > 0 && (p[0] == '%' || p[0] == '_') {
		if p[0] == '_' {
			if len(t) == 0 {
				return matchAbort
			}
			t = t[fn.RuneLen(t):]
		}
		p = p[1:]
	}
	if len(p) == 0 {
		return matchYes
	}
	first := p[0]
	if first == '\\' {
		if len(p) == 1 {
			return matchBad
		}
		first = p[1]
	}
	first = foldByte(first, fold)
	for i, discarded := 0, 0; i < len(t); i++ { // first never equals a continuation byte
		if foldByte(t[i], fold) != first {
			continue
		}
		if discarded > maxBacktracking {
			return shiftAnd(t[i:], p, fold)
		}
		m, left := matchFrom(t[i:], p, fold)
		if m != matchNo {
			return m
		}
		discarded += len(p) - left
	}
	return matchAbort
}
