package rows

import (
	"strings"

	"weir/client/detect"
	"weir/stream/value"
)

// defaultParser is a parser with no options.
var defaultParser = detect.NewParser(detect.Options{})

// plainObject is the fast path for typical machine-written objects, whose names equal the column
// names and whose values are simple. It appends the row and returns true, or appends nothing and
// returns false.
func (s *JSON) plainObject(cols []*value.Vec, text string) bool {
	if !s.scan(text) {
		return false
	}
	parser := s.parser
	if parser == nil {
		parser = defaultParser
	}
	before := cols[0].Len()
	for i, f := range s.fields {
		switch {
		case f.Text == "" && !f.Quoted:
			if !s.schema.Relation.Columns[i].NotNull && !s.Defaults.has(i) {
				cols[i].AppendNull()
				continue
			}
		case parser.Append(cols[i], f.Text):
			continue
		}
		truncate(cols, before)
		return false
	}
	return true
}

// scan splits an object into one field per column. It fails on escapes, nested values and names
// that are not exactly column names.
func (s *JSON) scan(text string) bool {
	if s.fields == nil {
		s.fields = make([]detect.Field, len(s.schema.Types))
	}
	clear(s.fields)
	if text[0] != '{' {
		return false
	}
	text = text[1:]
	for at := 0; ; at++ {
		name, rest, ok := plainString(skipSpace(text))
		if rest = skipSpace(rest); !ok || rest == "" || rest[0] != ':' {
			return false
		}
		i := s.column(name, at)
		if i < 0 || s.fields[i] != (detect.Field{}) {
			return false
		}
		rest = skipSpace(rest[1:])
		if s.fields[i], text, ok = plainValue(rest); !ok {
			return false
		}
		text = skipSpace(text)
		if text == "}" {
			return true
		}
		if text == "" || text[0] != ',' {
			return false
		}
		text = text[1:]
	}
}

// column returns the index of a column. It tries index at first, since members are usually in
// column order.
func (s *JSON) column(name string, at int) int {
	if at < len(s.fields) && s.schema.Relation.Columns[at].Name == name {
		return at
	}
	return s.schema.Column(name)
}

func skipSpace(text string) string {
	for text != "" && (text[0] == ' ' || text[0] == '\t') {
		text = text[1:]
	}
	return text
}

// plainString splits a leading JSON string without escapes from text.
func plainString(text string) (s, rest string, ok bool) {
	if text == "" || text[0] != '"' {
		return "", "", false
	}
	for i := 1; i < len(text); i++ {
		switch c := text[i]; {
		case c == '"':
			return text[1:i], text[i+1:], true
		case c == '\\' || c < ' ':
			return "", "", false
		}
	}
	return "", "", false
}

// plainValue splits a leading string, null, or number without an exponent from text.
func plainValue(text string) (f detect.Field, rest string, ok bool) {
	if text != "" && text[0] == '"' {
		f.Quoted = true
		f.Text, rest, ok = plainString(text)
		return f, rest, ok
	}
	if rest, null := strings.CutPrefix(text, "null"); null {
		return f, rest, true
	}
	end := 0
	for end < len(text) && (text[end] >= '0' && text[end] <= '9' || text[end] == '.' ||
		text[end] == '-') {
		end++
	}
	digits := strings.TrimPrefix(text[:end], "-")
	integer, fraction, point := strings.Cut(digits, ".")
	if integer == "" || integer[0] == '0' && integer != "0" || point && fraction == "" ||
		strings.ContainsAny(integer, "-") || strings.ContainsAny(fraction, "-.") {
		return f, "", false
	}
	return detect.Field{Text: text[:end]}, text[end:], true
}
