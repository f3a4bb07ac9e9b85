package subscribe

import (
	"slices"
	"strings"
	"unicode/utf8"

	"weir/stream/sql/parse"
)

// This file finds SUBSCRIBE, DECLARE, FETCH and CLOSE among the statements of a query text. Parsing
// needs no catalog, session or changefeed.

// firstWords lists the first keywords of the statements that this package must inspect.
var firstWords = []string{
	"subscribe", "declare", "fetch", "close", "move", "copy", "create", "alter", "drop", "explain",
	"begin", "start", "commit", "end", "rollback", "abort", "discard",
}

// mayConcern reports whether text may contain a statement that this package must inspect. It is
// nearly free for the common case of a single statement.
func mayConcern(text string) bool {
	text = strings.TrimLeft(text, " \t\r\n")
	end := strings.IndexFunc(text, func(r rune) bool { return r|0x20 < 'a' || r|0x20 > 'z' })
	if end < 0 {
		end = len(text)
	}
	if end == 0 || slices.Contains(firstWords, strings.ToLower(text[:end])) {
		// end is 0 if the text starts with a comment
		return true
	}
	at := strings.IndexByte(text, ';')
	return at >= 0 && strings.TrimSpace(text[at+1:]) != ""
}

// parseSyntax splits text into statements, and parses those that belong to this package. rest is
// the text with those statements blanked out, or "" if there are none. Errors are of type
// *parse.Error.
func parseSyntax(text string) (parts []part, rest string, err error) {
	toks, err := parse.Tokens(text)
	if err != nil {
		return nil, "", err
	}
	var others []span
	at := 0 // end of the last statement of this package
	for one := range statements(toks) {
		r := &reader{Reader{Text: text, Tokens: one}}
		part, err := r.part()
		if err != nil {
			return nil, "", err
		}
		parts = append(parts, part)
		if part.Statement != nil {
			others = append(others, span{from: at, to: one[0].Start})
			at = one[len(one)-1].End
		}
	}
	if len(others) == 0 {
		return parts, "", nil
	}
	return parts, blankExcept(text, append(others, span{from: at, to: len(text)})...), nil
}

// span is a byte range of a text that is kept, or replaced by instead, which must have the same
// number of characters.
type span struct {
	from, to int
	instead  string
}

// blankExcept returns text up to the end of the last span, with a space for every character outside
// the spans. The spans must be in ascending order.
func blankExcept(text string, keep ...span) string {
	var b strings.Builder
	at := 0
	for _, s := range keep {
		b.WriteString(strings.Repeat(" ", utf8.RuneCountInString(text[at:s.from])))
		if s.instead == "" {
			s.instead = text[s.from:s.to]
		}
		b.WriteString(s.instead)
		at = s.to
	}
	return b.String()
}

// part classifies a statement, and parses it if it belongs to this package.
func (r *reader) part() (p part, err error) {
	p.Text = r.Text[r.Tokens[0].Start:r.Tokens[len(r.Tokens)-1].End]
	switch first := r.Tokens[0]; {
	case first.Kind != parse.Word:
	case first.Text == "subscribe":
		p.Statement, err = r.subscribe()
	case first.Text == "declare":
		p.Statement, err = r.declare()
	case first.Text == "fetch":
		p.Statement, err = r.fetch()
	case first.Text == "close":
		p.Statement, err = r.close()
	case r.Word("copy") && r.Sign("(") && r.Word("subscribe"):
		p.Statement, err = r.copy()
	case slices.Contains([]string{"commit", "end", "rollback", "abort"}, first.Text):
		p.Ends = true
	case first.Text == "discard":
		p.Discards = r.Tokens[len(r.Tokens)-1].Text == "all"
	default:
		err = r.rejectAlternatives()
	}
	return p, err
}

// rejectAlternatives rejects the statements that other systems use for changefeeds, with a hint at
// Weir's equivalent.
func (r *reader) rejectAlternatives() error {
	const use = "Follow its changes with SUBSCRIBE v, or with DECLARE c CURSOR FOR SUBSCRIBE v."
	second := ""
	if len(r.Tokens) > 1 && r.Tokens[1].Kind == parse.Word {
		second = r.Tokens[1].Text
	}
	switch first := r.Tokens[0].Text; {
	case second == "subscription" && (first == "create" || first == "alter" || first == "drop"):
		return r.refuse(0, "0A000", strings.ToUpper(first)+" SUBSCRIPTION is not supported",
			"A relation needs no subscription object. "+use)
	case first == "explain" && second == "subscribe":
		return r.refuse(0, "0A000", "EXPLAIN SUBSCRIBE is not supported", "EXPLAIN its query.")
	case first == "move":
		return r.refuse(0, "0A000", "MOVE is not supported", "Use FETCH.")
	}
	return nil
}
