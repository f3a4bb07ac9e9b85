package verdict

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"weir/client/verify"
	"weir/internal/sqlquote"
	"weir/stream/catalog"
	"weir/stream/fn/texts"
	"weir/stream/policy"
	"weir/stream/sql/parse"
)

const identifierPattern = `(?:[\w$]+|"(?:[^"]|"")*")`

// ownRows matches one of the WITH queries by which a node selects the rows of a restricted role.
var ownRows = regexp.MustCompile(fmt.Sprintf(
	`(%[1]s) AS \(SELECT \* FROM (%[1]s) WHERE (%[1]s) = ('(?:[^']|'')*')\)`, identifierPattern))

// SelectsOwnRows reports whether the verdict is for the query that was asked, with the WITH queries
// added by which a node selects the rows of a restricted role: each has one value of the leading
// key column of a blinded relation. If the client is a customer, and the relation is keyed by
// subject, that must be her subject. The node chooses any other value, so a client that accepts
// such a proof must show its text.
func (v *Verdict) SelectsOwnRows(asked, subject string) bool {
	var added []string
	for _, m := range ownRows.FindAllStringSubmatch(v.SQL, -1) {
		name, source, column, key := m[1], m[2], m[3], m[4]
		if name != source || !slices.ContainsFunc(v.blinded, func(def *catalog.Relation) bool {
			return name == texts.QuoteIdent(def.Name) &&
				column == texts.QuoteIdent(def.Columns[def.Key[0]].Name) &&
				(subject == "" || !policy.KeyedBySubject(def) || key == sqlquote.Literal(subject))
		}) {
			return false
		}
		added = append(added, m[0])
		if text, ok := parse.With(asked, strings.Join(added, ", ")); ok && text == v.SQL {
			return true
		}
	}
	return false
}

// blindedOf returns the blinded relations of a report that their names identify without a schema.
func blindedOf(rep *verify.Report) (list []*catalog.Relation) {
	all := slices.Concat(rep.Relations, rep.Views)
	for _, def := range rep.Relations {
		namesake := func(other *catalog.Relation) bool { return other != def && other.Name == def.Name }
		if slices.Contains(rep.Blinded, def.ID) && !slices.ContainsFunc(all, namesake) {
			list = append(list, def)
		}
	}
	return list
}
