package pgcatalog

import (
	"regexp"
	"strconv"
	"strings"

	"weir/node/pgwire"
	"weir/stream/plan"
	"weir/stream/value"
)

// Types of columns that Weir does not have. Vectors are arrays whose text is "1 2", which some
// clients cut themselves; a regproc is the name of a function, and also its number, which is 0 for
// none.
const (
	regproc    = "regproc"
	noFunction = "-"
)

var specialTypes = map[string]value.Type{
	"oid": value.Of(value.Int8), "oid[]": value.ArrayOf(value.Of(value.Int8)),
	"name": value.Of(value.Text), "name[]": value.ArrayOf(value.Of(value.Text)),
	"char": value.Of(value.Text), "char[]": value.ArrayOf(value.Of(value.Text)),
	"xid":        value.Of(value.Int8),
	"int2vector": value.ArrayOf(value.Of(value.Int2)),
	"oidvector":  value.ArrayOf(value.Of(value.Int8)),
	regproc:      value.Of(value.Text),
}

// seen are the OIDs of the types as which clients see such columns; a regproc is text to them.
var seen = func() map[string]uint32 {
	out := map[string]uint32{}
	for _, c := range ofCatalogs {
		name := c.Name
		if elem, array := strings.CutPrefix(name, "_"); array {
			name = elem + "[]"
		}
		out[name] = c.OID
	}
	return out
}()

// asArray is a cast that makes an array of a vector, which leaves no trace in a plan.
var asArray = regexp.MustCompile(`(?i)(?:::|\bas)\s*(?:int2|smallint|oid)\s*\[\s*\]`)

// Vectors returns for each column that a query shows the OID of the catalogs' type that it has,
// else 0.
func Vectors(text string, n plan.Node) (out []uint32) {
	plain := asArray.MatchString(text)
	for _, o := range OriginOf(n) {
		as := uint32(0)
		if types := special[o.Relation]; types != nil {
			as = seen[types[o.Place]]
		}
		if plain && (as == pgwire.OIDVector || as == pgwire.OIDOidVector) {
			as = 0
		}
		out = append(out, as)
	}
	return out
}

// oidParam is a parameter that a text casts to oid or oid[].
var oidParam = regexp.MustCompile(`(?i)\$(\d{1,4})\s*::\s*(?:pg_catalog\.)?oid\b\s*(\[\s*\])?`)

// OidParams returns the OID of the type for each parameter that a text casts to oid or oid[], else
// 0: clients send them in the form that these types have.
func OidParams(text string) (out []uint32) {
	for _, m := range oidParam.FindAllStringSubmatch(text, -1) {
		n, _ := strconv.Atoi(m[1])
		if n == 0 {
			continue
		}
		for len(out) < n {
			out = append(out, 0)
		}
		if out[n-1] = pgwire.OIDOid; m[2] != "" {
			out[n-1] = pgwire.OIDOids
		}
	}
	return out
}

// noProc is a comparison of a regproc with the number of none.
var noProc = regexp.MustCompile(
	`(?i)\b(` + strings.Join(procColumns(), "|") + `)(\s*(?:=|<>|!=)\s*)0\b`)

func procColumns() (out []string) {
	for _, r := range relations {
		for i, c := range r.Columns {
			if special[r.ID][i] == regproc {
				out = append(out, c.Name)
			}
		}
	}
	return out
}
