package catalog

import "strconv"

// optionDefinedUnder holds the result of DefinedUnder in decimal, from protocol version 4 on.
const optionDefinedUnder = "weir.protocol_version"

// WithDefinedUnder returns a copy of the options for which DefinedUnder returns version.
func (o Options) WithDefinedUnder(version uint32) Options {
	return o.With(optionDefinedUnder, strconv.FormatUint(uint64(version), 10))
}

// DefinedUnder returns the protocol version under which the query of a materialized view was bound,
// and whose meaning it keeps. Earlier versions store no number, but each leaves a mark on the view.
func (r *Relation) DefinedUnder() uint32 {
	switch version, err := strconv.ParseUint(r.Options.Get(optionDefinedUnder), 10, 32); {
	case err == nil:
		return uint32(version)
	case r.LongKeys():
		return 3
	case r.PlanCodec >= 2:
		return 2
	}
	return 1
}
