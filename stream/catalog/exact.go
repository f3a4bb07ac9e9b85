package catalog

// OptionExactValues is set for materialized views that store the values of their key as the query
// gives them. Views from before protocol version 3 store the canonical one of equal values.
const OptionExactValues = "weir.exact_values"

// ExactValues reports whether a materialized view has OptionExactValues.
func (r *Relation) ExactValues() bool { return r.Options.Get(OptionExactValues) != "" }
