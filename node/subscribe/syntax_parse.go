package subscribe

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"weir/node/dispatch"
	"weir/stream/sql/parse"
)

// This file recognises SUBSCRIBE, DECLARE, FETCH and CLOSE. Parsing needs no catalog, session or
// changefeed.

// firstWords lists the first keywords of the statements that this package must inspect.
var firstWords = []string{
	"subscribe", "declare", "fetch", "close", "move", "copy", "create", "alter", "drop", "explain",
	"commit", "end", "rollback", "abort", "discard",
}

// mayConcern reports whether text may contain a statement that this package must inspect.
func mayConcern(text string) bool { return dispatch.MayBeginWith(text, firstWords) }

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
		b.WriteString(cmp.Or(s.instead, text[s.from:s.to]))
		at = s.to
	}
	return b.String()
}

// part classifies a statement, and parses it if it belongs to this package.
func (r *reader) part() (p part, err error) {
	p.Text = r.Source()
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
		return r.Refuse(0, "0A000", strings.ToUpper(first)+" SUBSCRIPTION is not supported",
			"A relation needs no subscription object. "+use)
	case first == "explain" && second == "subscribe":
		return r.Refuse(0, "0A000", "EXPLAIN SUBSCRIBE is not supported", "EXPLAIN its query.")
	case first == "move":
		return r.Refuse(0, "0A000", "MOVE is not supported", "Use FETCH.")
	}
	return nil
}
