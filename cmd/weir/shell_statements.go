package main

import (
	"regexp"
	"strings"

	"weir/stream/sql/parse"
)

// statements are those of a text, the last one with or without its semicolon.
func statements(text string) []string {
	list, rest, _ := parse.Split(text)
	if rest != "" {
		list = append(list, rest)
	}
	return list
}

// verb is the first word of a statement, in capitals; comments before it do not count.
func verb(statement string) string {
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

var subscribes = regexp.MustCompile(`(?i)\(\s*SUBSCRIBE\s`)

// copies says where a COPY has its rows, "" for other statements.
func copies(statement string) string {
	if verb(statement) != "COPY" {
		return ""
	}
	raws, err := parse.Parse(statement)
	if err != nil && subscribes.MatchString(statement) { // which only nodes can read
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
