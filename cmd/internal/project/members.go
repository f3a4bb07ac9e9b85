package project

import (
	"slices"
	"strings"

	"weir/internal/sqlquote"
	"weir/stream/sql/parse"
)

// MembersVariable stands for the members of a private database in a list of roles. It has the
// syntax of psql's variables, so psql -v members='a, b' can run the same file.
const MembersVariable = ":members"

// WithMembers returns the text with the members in place of MembersVariable, and the line of its
// first use, or 0. All lines keep their numbers.
func WithMembers(text string, members []string) (_ string, line int) {
	if !strings.Contains(text, MembersVariable) {
		return text, 0
	}
	quoted := make([]string, len(members))
	for i, m := range members {
		quoted[i] = sqlquote.Ident(m)
	}
	var out strings.Builder
	statements, rest, _ := parse.Split(text)
	at, copied := 0, 0
	for _, s := range append(statements, rest) {
		at += max(0, strings.Index(text[at:], s))
		tokens, _ := parse.Tokens(s) // the statement's error is reported when it runs
		for i := 1; i+1 < len(tokens); i++ {
			start, end := at+tokens[i].Start, at+tokens[i+1].End
			// Anywhere else it can be SQL, as in the slice a[1:members].
			before := tokens[i-1]
			inList := (before.Kind == parse.Sign || before.Kind == parse.Word) &&
				slices.Contains([]string{"(", ",", "to", "from"}, before.Text)
			if inList && text[start:end] == MembersVariable {
				out.WriteString(text[copied:start] + strings.Join(quoted, ", "))
				if copied = end; line == 0 {
					line = 1 + strings.Count(text[:start], "\n")
				}
			}
		}
		at += len(s)
	}
	return out.String() + text[copied:], line
}
