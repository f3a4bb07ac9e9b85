package catalog

// OptionExactValues is set for materialized views that store their key values exactly as the query
// produces them. Views created before protocol version 3 store the canonical representative of
// equal values instead.
const OptionExactValues = "weir.exact_values"

// ExactValues reports whether a materialized view has OptionExactValues.
func (r *Relation) ExactValues() bool { return r.Options.Get(OptionExactValues) != "" }
