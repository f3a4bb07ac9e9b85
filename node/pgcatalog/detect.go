package pgcatalog

import (
	"regexp"
	"slices"
	"strings"
)

var systemReference = regexp.MustCompile(
	`(?i)pg_|txid_|information_schema|current_|session_user|\buser\b|` +
		`version\s*\(|::\s*"?(?:reg|oid|xid8|name|char)|has_|_description|format_type|as\s+reg|` +
		`to_reg|set_config|parse_ident|oidvectortypes`)

var dmlPrefix = regexp.MustCompile(`(?i)^\s*(?:insert|update|delete)\b`)

// wholeRelation matches a TABLE statement, such as LOCK TABLE binds for each table of a dump. It
// calls nothing, so only a system relation matters in it, and not a name like item_description.
var (
	wholeRelation  = regexp.MustCompile(`(?i)^TABLE (?:[\w.]|"[^"]*")+$`)
	systemRelation = regexp.MustCompile(`(?i)[ ."](?:pg_|information_schema\b)`)
)

// systemSubstrings is a fast prefilter for systemReference. Every text that matches the expression
// contains one of these in lower case.
var systemSubstrings = []string{
	"pg_", "txid_", "information_schema", "current_", "user", "version", "::", "has_", "_description",
	"format_type", "reg", "set_config", "parse_ident", "oidvectortypes",
}

// MayUseSystemCatalog reports whether text may be a query that reads system catalogs or calls their
// functions. It can return false positives.
func MayUseSystemCatalog(text string) bool {
	lower := strings.ToLower(text)
	may := slices.ContainsFunc(systemSubstrings,
		func(h string) bool { return strings.Contains(lower, h) })
	if may && wholeRelation.MatchString(text) {
		return systemRelation.MatchString(text)
	}
	return may && !dmlPrefix.MatchString(text) && systemReference.MatchString(text)
}
