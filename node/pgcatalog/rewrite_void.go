package pgcatalog

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// void is the OID of the type that JDBC gives the places of OUT parameters.
const (
	void   = 2278
	asText = 25
)

// WithoutVoid leaves parameters of type void out of a call, as PostgreSQL does: they only stand for
// what the function gives back. All else stays in its place. oids are the types of the parameters,
// and come back as text for those.
func WithoutVoid(text string, oids []uint32) (string, []uint32) {
	if !slices.Contains(oids, void) {
		return text, oids
	}
	oids = slices.Clone(oids)
	for i, oid := range oids {
		if oid != void {
			continue
		}
		oids[i] = asText
		n := `\$` + strconv.Itoa(i+1) + `\b`
		out := regexp.MustCompile(n + `\s*,|,\s*` + n + `|` + n)
		text = out.ReplaceAllStringFunc(text, func(s string) string {
			return strings.Repeat(" ", len(s))
		})
	}
	return text, oids
}
