package pgcatalog

import "weir/stream/value"

// rangeSupport has the operator class of each range type's subtype, and whether the type has a
// canonical function.
var rangeSupport = map[value.Kind]struct {
	class    int
	discrete bool
}{
	value.Int4Range: {1978, true}, value.Int8Range: {3124, true}, value.NumRange: {3125, false},
	value.DateRange: {3122, true}, value.TSRange: {3128, false}, value.TSTZRange: {3127, false},
}

// ranges returns the rows of pg_range.
func (t *tables) ranges() (out []row) {
	for k := value.Int4Range; k.IsRange(); k++ {
		r := row{
			"rngtypid": OID(value.Of(k)), "rngsubtype": OID(value.Of(k.Subtype())),
			"rngmultitypid": OID(value.Of(k.MultirangeKind())), "rngsubopc": rangeSupport[k].class,
			"rngcanonical": "-", "rngsubdiff": k.String() + "_subdiff",
		}
		if rangeSupport[k].discrete {
			r["rngcanonical"] = k.String() + "_canonical"
		}
		out = append(out, r)
	}
	return out
}
