package sqlshell

import (
	"regexp"
	"strings"

	"weir/stream/sql/parse"
)

// Split splits a text into statements. The last one need not end with a semicolon.
func Split(text string) []string {
	list, rest, _ := parse.Split(text)
	if rest != "" {
		list = append(list, rest)
	}
	return list
}

// firstKeyword returns the first word of a statement in upper case, skipping leading comments.
func firstKeyword(statement string) string {
	for {
		statement = strings.TrimLeft(statement, " \t\r\n(")
		if !strings.HasPrefix(statement, "--") {
			break
		}
		_, statement, _ = strings.Cut(statement, "\n")
	}
	end := strings.IndexFunc(statement, func(r rune) bool { return r < 'A' || r > 'z' })
	if end < 0 {
		end = len(statement)
	}
	return strings.ToUpper(statement[:end])
}

var subscribeInCopy = regexp.MustCompile(`(?i)\(\s*SUBSCRIBE\s`)

// copyStream returns "stdin" or "stdout" for a COPY that uses that stream, and "" for other
// statements.
func copyStream(statement string) string {
	if firstKeyword(statement) != "COPY" {
		return ""
	}
	raws, err := parse.Parse(statement)
	if err != nil && subscribeInCopy.MatchString(statement) { // only nodes can parse SUBSCRIBE
		return "stdout"
	}
	if err != nil || len(raws) != 1 {
		return ""
	}
	text := " " + strings.ToLower(raws[0].Canonical) + " "
	switch {
	case strings.Contains(text, " from stdin "):
		return "stdin"
	case strings.Contains(text, " to stdout "):
		return "stdout"
	}
	return ""
}
