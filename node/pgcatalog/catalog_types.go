package pgcatalog

import (
	"regexp"
	"strconv"
	"strings"

	"weir/node/pgwire"
	"weir/stream/plan"
	"weir/stream/value"
)

// The catalogs have columns of types that Weir lacks. int2vector and oidvector are arrays whose
// text form is "1 2", which some clients split themselves. A regproc is both the name of a function
// and its OID, which is 0 for none.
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

// catalogTypeOIDs maps the names of those types to the OIDs that clients see. A regproc is sent as
// text.
var catalogTypeOIDs = func() map[string]uint32 {
	out := map[string]uint32{}
	for _, c := range catalogOnlyTypes {
		name := c.Name
		if elem, array := strings.CutPrefix(name, "_"); array {
			name = elem + "[]"
		}
		out[name] = c.OID
	}
	return out
}()

// vectorToArrayCast matches a cast from a vector to an array. It must be found in the text, because
// it leaves no trace in the plan.
var vectorToArrayCast = regexp.MustCompile(`(?i)(?:::|\bas)\s*(?:int2|smallint|oid)\s*\[\s*\]`)

// WireTypes returns, for each visible output column of a query, the fields As and Row of its
// description. They are zero if the column has an ordinary type.
func WireTypes(text string, n plan.Node) (out []pgwire.Column) {
	plain := vectorToArrayCast.MatchString(text)
	for _, o := range OriginOf(n) {
		as := uint32(0)
		if types := special[o.Relation]; types != nil {
			as = catalogTypeOIDs[types[o.Index]]
		}
		if plain && (as == pgwire.OIDVector || as == pgwire.OIDOidVector) {
			as = 0
		}
		if o.row.Kind == value.Record {
			as = pgwire.OIDRecords
		} else if o.oids {
			as = pgwire.OIDOids
		}
		out = append(out, pgwire.Column{As: as, Row: o.row})
	}
	return out
}

// oidParam matches a parameter that is cast to oid or oid[].
var oidParam = regexp.MustCompile(`(?i)\$(\d{1,4})\s*::\s*(?:pg_catalog\.)?oid\b\s*(\[\s*\])?`)

// OidParams returns the type OID for each parameter that text casts to oid or oid[], and 0 for the
// others. Clients send those parameters in the wire format of these types.
func OidParams(text string) (out []uint32) {
	if !strings.Contains(text, "::") {
		return nil
	}
	for _, m := range findInCode(oidParam, text) {
		n, _ := strconv.Atoi(text[m[2]:m[3]])
		if n == 0 {
			continue
		}
		for len(out) < n {
			out = append(out, 0)
		}
		if out[n-1] = pgwire.OIDOid; m[4] >= 0 {
			out[n-1] = pgwire.OIDOids
		}
	}
	return out
}
