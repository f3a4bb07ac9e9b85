package subscribe

import (
	"slices"
	"strings"
	"unicode/utf8"

	"weir/stream/sql/parse"
)

// FORMER PACKAGE syntax finds SUBSCRIBE, DECLARE, FETCH and CLOSE among the statements of a text.
//
//	text ─> tokens ─> one Part a statement ─┬─> one of the four, read
//	                                        └─> anything else: left to the session, see Rest
//
// These statements are a node's own: the grammar that transactions use must never learn them,
// because its refusals are agreed. The query inside a SUBSCRIBE is handed on as a text with every
// character at its old place, so that positions in errors fit what the client has sent.
//
// Statements and Reader serve other small grammars of a node as well (node/replication).
//
// Nothing here knows a catalog, a session or a feed.

// own are the first words of statements that concern this package.
var own = []string{
	"subscribe", "declare", "fetch", "close", "move", "copy", "create", "alter", "drop", "explain",
	"begin", "start", "commit", "end", "rollback", "abort", "discard",
}

// may reports whether a text may have a statement that concerns this package. It costs next to
// nothing for the single statements that most texts are.
func may(text string) bool {
	text = strings.TrimLeft(text, " \t\r\n")
	end := strings.IndexFunc(text, func(r rune) bool { return r|0x20 < 'a' || r|0x20 > 'z' })
	if end < 0 {
		end = len(text)
	}
	if end == 0 || slices.Contains(own, strings.ToLower(text[:end])) { // 0: a comment, perhaps
		return true
	}
	at := strings.IndexByte(text, ';')
	return at >= 0 && strings.TrimSpace(text[at+1:]) != ""
}

// parseSyntax cuts a text into its statements and reads those that are this package's. rest is the
// text without them, every character at its place; "" if none is. An error is a *parse.Error.
func parseSyntax(text string) (parts []part, rest string, err error) {
	toks, err := parse.Tokens(text)
	if err != nil {
		return nil, "", err
	}
	var others []span
	at := 0 // up to where the text is looked at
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
	return parts, only(text, append(others, span{from: at, to: len(text)})...), nil
}

// span is a range of bytes of a text that stays, or has as many characters of another text.
type span struct {
	from, to int
	instead  string
}

// only returns the text up to the last of some spans, which ascend, with a space for each character
// between them.
func only(text string, keep ...span) string {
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

// part reads a statement.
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
		err = r.instead()
	}
	return p, err
}

// instead refuses what others have for the same purpose, and names what there is here.
func (r *reader) instead() error {
	const use = "Follow its changes with SUBSCRIBE v, or with DECLARE c CURSOR FOR SUBSCRIBE v."
	second := ""
	if len(r.Tokens) > 1 && r.Tokens[1].Kind == parse.Word {
		second = r.Tokens[1].Text
	}
	switch first := r.Tokens[0].Text; {
	case second == "subscription" && (first == "create" || first == "alter" || first == "drop"):
		return r.refuse(0, "0A000", strings.ToUpper(first)+" SUBSCRIPTION is not supported",
			"A relation needs none. "+use)
	case first == "explain" && second == "subscribe":
		return r.refuse(0, "0A000", "EXPLAIN SUBSCRIBE is not supported", "EXPLAIN its query.")
	case first == "move":
		return r.refuse(0, "0A000", "MOVE is not supported", "Use FETCH.")
	}
	return nil
}
