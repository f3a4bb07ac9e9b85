package pgcatalog

import (
	"regexp"
	"strings"
)

var noData = regexp.MustCompile(
	`(?is)^CREATE\s+MATERIALIZED\s+VIEW\s.*\s(WITH\s+NO\s+DATA)$`)

// WithData removes WITH NO DATA from CREATE MATERIALIZED VIEW. pg_dump emits that clause, and a
// REFRESH after the tables' rows, but in Weir a view is always up to date with its inputs.
func WithData(text string) string {
	if n := len(text) - len("DATA"); n < 0 || !strings.EqualFold(text[n:], "DATA") {
		return text
	}
	if at := noData.FindStringSubmatchIndex(text); at != nil {
		return text[:at[2]]
	}
	return text
}
