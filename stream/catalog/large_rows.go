package catalog

import "weir/stream/fn"

// OptionLargeRows is set for streams that were created under protocol version 3. The limit is a
// property of the stream because the reason for which a row was rejected is derived from the row
// whenever it is read, and must not change with an upgrade.
const OptionLargeRows = "weir.large_rows"

// Limits returns the limits on the rows of a stream and on the expressions of a stream or a
// materialized view. They never change, so that a view retracts exactly the rows that it inserted.
func (r *Relation) Limits() *fn.Limits {
	return fn.LimitsFor(r.LongKeys() || r.Options.Get(OptionLargeRows) != "")
}
