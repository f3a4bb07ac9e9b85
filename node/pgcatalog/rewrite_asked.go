package pgcatalog

import (
	"regexp"
	"slices"
	"strings"
)

var asked = regexp.MustCompile(`(?i)pg_|txid_|information_schema|current_|session_user|\buser\b|` +
	`version\s*\(|::\s*"?(?:reg|oid|xid8|name|char)|has_|_description|format_type|as\s+reg|` +
	`to_reg|set_config|parse_ident`)

var change = regexp.MustCompile(`(?i)^\s*(?:insert|update|delete)\b`)

// hints are in every text that asked matches, in lower case: they are found much faster.
var hints = []string{
	"pg_", "txid_", "information_schema", "current_", "user", "version", "::", "has_", "_description",
	"format_type", "reg", "set_config", "parse_ident",
}

// Asked reports whether a text may be a query that reads relations of the system or calls its
// functions. It may be wrong about one that does not.
func Asked(text string) bool {
	lower := strings.ToLower(text)
	may := slices.ContainsFunc(hints, func(h string) bool { return strings.Contains(lower, h) })
	return may && !change.MatchString(text) && asked.MatchString(text)
}
