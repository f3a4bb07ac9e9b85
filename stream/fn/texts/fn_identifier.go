package texts

import (
	"strings"

	"weir/stream/fn"
	"weir/stream/value"
)

// identifiers returns parse_ident and the functions on sizes, which are available only in queries
// of a node's system catalogs and not in views.
func identifiers() []*fn.Form {
	one := fn.Define("parse_ident", fn.ArrayOf(value.Text), parseIdent, value.Text)
	two := fn.Define("parse_ident", fn.ArrayOf(value.Text), parseIdent, value.Text, value.Bool)
	one.Hidden, two.Hidden = true, true
	return append(sizes(), one, two)
}

// parseIdent splits a qualified name such as public."Trips" into its identifiers. Trailing text is
// allowed if the second argument is false.
func parseIdent(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	rest, parts := skipSpace(a[0].S), []value.Datum(nil)
	for {
		part, more := identifier(rest)
		if part == "" {
			return value.NullDatum, notIdentifier(a[0].S)
		}
		parts, rest = append(parts, value.NewText(part)), skipSpace(more)
		if rest == "" || rest[0] != '.' {
			break
		}
		rest = skipSpace(rest[1:])
	}
	if rest != "" && (len(a) == 1 || a[1].Bool()) {
		return value.NullDatum, notIdentifier(a[0].S)
	}
	return value.NewArray(value.Of(value.Text), parts), nil
}

func notIdentifier(s string) *value.Error {
	return value.Errorf(value.StateBadParameter, "string is not a valid identifier: %q", s)
}

func skipSpace(s string) string { return strings.TrimLeft(s, " \t\n\r\f") }

// identifier parses the identifier at the start of s. name is "" if there is none.
func identifier(s string) (name, rest string) {
	if s != "" && s[0] == '"' {
		for at := 1; at < len(s); at++ {
			if s[at] != '"' {
				continue
			}
			if at+1 == len(s) || s[at+1] != '"' {
				return strings.ReplaceAll(s[1:at], `""`, `"`), s[at+1:]
			}
			at++
		}
		return "", s
	}
	n := 0
	for n < len(s) && (letter(s[n]) || n > 0 && (s[n] == '$' || s[n] >= '0' && s[n] <= '9')) {
		n++
	}
	return asciiLower(s[:n]), s[n:]
}

func letter(c byte) bool {
	return c == '_' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= 0x80
}

// asciiLower folds only ASCII letters to lower case, as PostgreSQL does for identifiers in
// multibyte encodings.
func asciiLower(s string) string {
	return strings.Map(func(r rune) rune {
		if r >= 'A' && r <= 'Z' {
			return r + 'a' - 'A'
		}
		return r
	}, s)
}
