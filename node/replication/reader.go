package replication

import (
	"regexp"
	"slices"
	"strings"

	"weir/node/dispatch"
	"weir/node/pgwire"
	"weir/stream/sql/parse"
)

// reader parses one statement.
type reader struct{ *dispatch.Reader }

func newReader(text string, toks []parse.Token) *reader {
	return &reader{&dispatch.Reader{Text: text, Tokens: toks}}
}

// command matches one token of the replication protocol's grammar, which includes LSN literals.
var command = regexp.MustCompile(`^(?:(\s+)|"((?:[^"]|"")*)"|'((?:[^']|'')*)'|` +
	`([0-9A-Fa-f]{1,8}/[0-9A-Fa-f]{1,8})|([A-Za-z_][A-Za-z0-9_$]*)|([0-9]+)|(.))`)

// commandTokens splits a replication command into tokens.
func commandTokens(text string) (out []parse.Token) {
	for at := 0; at < len(text); {
		m := command.FindStringSubmatchIndex(text[at:])
		if m == nil { // unreachable: "." matches all but a line break, which is white space
			break
		}
		t := parse.Token{Start: at, End: at + m[1]}
		kinds := []parse.TokenKind{
			parse.Quoted, parse.String, parse.Number, parse.Word, parse.Number, parse.Sign,
		}
		for i, kind := range kinds {
			if from := m[4+2*i]; from >= 0 {
				t.Kind, t.Text = kind, text[at+from:at+m[5+2*i]]
			}
		}
		switch t.Kind {
		case parse.Quoted:
			t.Text = strings.ReplaceAll(t.Text, `""`, `"`)
		case parse.String:
			t.Text = strings.ReplaceAll(t.Text, `''`, `'`)
		case parse.Word:
			t.Text = strings.ToLower(t.Text)
		}
		if at = t.End; m[2] < 0 {
			out = append(out, t)
		}
	}
	return out
}

// value consumes a token of one of the given kinds.
func (r *reader) value(kinds ...parse.TokenKind) (string, error) {
	text, ok := r.Value(kinds...)
	if !ok {
		return "", r.Syntax()
	}
	return text, nil
}

// options parses an optional list of the form (name [value], ...).
func (r *reader) options(read func(name, value string) error) error {
	if !r.Sign("(") {
		return nil
	}
	for {
		name, err := r.value(parse.Word, parse.Quoted)
		if err != nil {
			return err
		}
		r.Sign("=")
		value := "true"
		if !r.Done() && r.Tokens[r.At].Kind != parse.Sign {
			value = r.Tokens[r.At].Text
			r.At++
		}
		if err := read(name, value); err != nil {
			return err
		}
		if r.Sign(")") {
			return nil
		}
		if !r.Sign(",") {
			return r.Syntax()
		}
	}
}

func unsupported(message, hint string) error {
	return &pgwire.Error{SQLState: "0A000", Message: message, Hint: hint}
}

// names parses the value of publication_names, and removes duplicates.
func names(list string) (out []string, err error) {
	r := newReader(list, commandTokens(list))
	for {
		name, err := r.value(parse.Word, parse.Quoted)
		if err != nil {
			return nil, &pgwire.Error{SQLState: "42602", Message: "invalid publication_names syntax"}
		}
		if out = append(out, name); !r.Sign(",") {
			break
		}
	}
	if !r.Done() {
		return nil, &pgwire.Error{SQLState: "42602", Message: "invalid publication_names syntax"}
	}
	slices.Sort(out)
	return slices.Compact(out), nil
}
