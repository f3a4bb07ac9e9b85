package pgcatalog

import (
	"regexp"
	"strings"
)

var noData = regexp.MustCompile(
	`(?is)^CREATE\s+MATERIALIZED\s+VIEW\s.*\s(WITH\s+NO\s+DATA)$`)

// WithData takes WITH NO DATA off CREATE MATERIALIZED VIEW. pg_dump writes it, and REFRESH behind
// the rows of the tables; here a view always follows its inputs.
func WithData(text string) string {
	if n := len(text) - len("DATA"); n < 0 || !strings.EqualFold(text[n:], "DATA") {
		return text
	}
	if at := noData.FindStringSubmatchIndex(text); at != nil {
		return text[:at[2]]
	}
	return text
}
