package catalog

import (
	"strings"

	"weir/internal/txt"
)

// Dotted splits a name such as public."Trips" into its parts, following SQL's rules for
// identifiers. It returns nil if text is not a valid name.
func Dotted(text string) (parts []string) {
	for rest := strings.TrimSpace(text); ; rest = rest[1:] {
		part, after, ok := identifier(rest)
		if !ok {
			return nil
		}
		parts = append(parts, part)
		if rest = after; rest == "" {
			return parts
		}
		if rest[0] != '.' {
			return nil
		}
	}
}

// Listed splits a comma-separated list of identifiers such as `"$user", public`. It returns
// nil if text is not a valid list.
func Listed(text string) (names []string) {
	for rest := strings.TrimSpace(text); ; rest = strings.TrimSpace(rest[1:]) {
		name, after, ok := identifier(rest)
		if !ok {
			return nil
		}
		names = append(names, name)
		if rest = strings.TrimSpace(after); rest == "" {
			return names
		}
		if rest[0] != ',' {
			return nil
		}
	}
}

// identifier parses the identifier at the start of text, folding it to lower case unless it is
// quoted.
func identifier(text string) (name, rest string, ok bool) {
	if !strings.HasPrefix(text, `"`) {
		end := strings.IndexAny(text, `.," `+"\t\n")
		if end < 0 {
			end = len(text)
		}
		return txt.ToLower(text[:end]), text[end:], end > 0
	}
	var b strings.Builder
	for rest = text[1:]; ; {
		before, after, closed := strings.Cut(rest, `"`)
		b.WriteString(before)
		if !closed || !strings.HasPrefix(after, `"`) {
			return b.String(), after, closed
		}
		b.WriteByte('"')
		rest = after[1:]
	}
}
