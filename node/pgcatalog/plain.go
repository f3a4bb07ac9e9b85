package pgcatalog

import (
	"strings"
)

// Plain returns what a text asks in words that can be bound; most texts stay as they are.
func Plain(text string) string {
	if text = rewritePlain(text); strings.Contains(text, "pg_") { // most are long and ask nothing
		text = noProc.ReplaceAllString(text, "$1$2'"+noFunction+"'")
	}
	return text
}
