package auditlog

import (
	"slices"
	"strings"

	"weir/stream/sql"
	"weir/stream/sql/parse"
)

// routineVerbs begin the statements that read or write rows, or concern only their session. All
// others are administrative, so that a new kind of statement is logged by default.
var routineVerbs = strings.Fields(`select insert update delete begin commit with merge copy values
	table start end rollback abort savepoint release prepare execute deallocate declare fetch move
	close show explain reset discard listen unlisten notify lock subscribe advance analyze vacuum (`)

// Administrative returns the administrative statements of a text as the log shows them. Constants
// may be rows or secrets, so they become ?, except in GRANT, REVOKE and the network's procedures.
func Administrative(text string) []string {
	if isPlainRoutine(text) {
		return nil
	}
	return actions(text, false)
}

// actions is Administrative. With all, it also returns the other statements.
func actions(text string, all bool) (list []string) {
	tokens, err := parse.Tokens(text)
	if err != nil { // protocol versions 1 and 2 can execute a text that takes too long to read
		return []string{"unreadable statement"}
	}
	for len(tokens) > 0 {
		var one []parse.Token
		if one, tokens = cut(tokens, parse.Sign, ";"); len(one) > 1 && one[0].Text == "set" {
			_, one = cut(one, parse.Word, "for") // of SET STATEMENT; nothing remains of a plain SET
		}
		if len(one) > 0 && (all || !slices.Contains(routineVerbs, one[0].Text) && !isUserCall(one)) {
			list = append(list, redact(text, one))
		}
	}
	return list
}

// isUserCall reports whether a statement is a CALL whose name no procedure of the network has.
func isUserCall(tokens []parse.Token) bool {
	name, _ := cut(tokens, parse.Sign, "(")
	return tokens[0].Text == "call" && !sql.IsNetworkProcedure(strings.ToLower(name[len(name)-1].Text))
}

// isPlainRoutine recognises most routine statements without the lexer.
func isPlainRoutine(text string) bool {
	text = strings.Trim(text, "; \t\r\n")
	first := text
	if end := strings.IndexAny(text, " \n"); end >= 0 {
		first = text[:end]
	}
	return !strings.Contains(text, ";") && slices.ContainsFunc(routineVerbs,
		func(verb string) bool { return strings.EqualFold(verb, first) })
}

func cut(tokens []parse.Token, kind parse.TokenKind, text string) (before, after []parse.Token) {
	for i, t := range tokens {
		if t.Kind == kind && t.Text == text {
			return tokens[:i], tokens[i+1:]
		}
	}
	return tokens, nil
}

// redact also drops comments, with which a client could push a statement beyond MaxFieldBytes.
func redact(text string, tokens []parse.Token) string {
	var b strings.Builder
	verbatim := slices.Contains([]string{"grant", "revoke", "call"}, tokens[0].Text) &&
		!isUserCall(tokens)
	for i, t := range tokens {
		if i > 0 && t.Start > tokens[i-1].End {
			b.WriteByte(' ')
		}
		source := text[t.Start:min(t.End, len(text))]
		constant := t.Kind == parse.String || t.Kind == parse.Number ||
			t.Kind == parse.Sign && strings.ContainsAny(source, "'0123456789")
		if constant && !verbatim {
			source = "?"
		}
		b.WriteString(source)
	}
	return b.String()
}
