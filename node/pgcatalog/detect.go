package pgcatalog

import (
	"regexp"
	"slices"
	"strings"
)

var systemReference = regexp.MustCompile(
	`(?i)\b(?:pg_|txid_|information_schema|to_reg(?:class|type|proc|oper|role|namespace|collation)|` +
		`has_\w+_privilege\b|` +
		`current_(?:catalog|database|date|key|role|schemas?|setting|subject|time|timestamp|user)\b|` +
		`(?:(?:obj|col|shobj)_description|session_user|user|format_type|set_config|parse_ident|` +
		`oidvectortypes)\b)|version\s*\(|::\s*"?(?:reg|oid|xid8|name|char)|` +
		`as\s+reg(?:class|type|proc|oper|role|namespace|config|collation|dictionary)`)

var dmlPrefix = regexp.MustCompile(`(?i)^\s*(?:insert|update|delete)\b`)

// wholeRelation matches the queries that LOCK TABLE and SUBSCRIBE bind for a relation. They call
// nothing, so only a system relation matters in them, and not a name like "user".
var (
	wholeRelation  = regexp.MustCompile(`(?i)^\s*TABLE\s+(?:[\w.]|"[^"]*")+\s*$`)
	systemRelation = regexp.MustCompile(`(?i)[\s."](?:pg_|information_schema\b)`)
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
