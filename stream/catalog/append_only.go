package catalog

// OptionAppendOnly is "true" for a table or stream whose rows are final.
const OptionAppendOnly = "append_only"

// Final reports whether r has OptionAppendOnly. r may be nil. Unlike the field AppendOnly, it is no
// promise to the plans of views, because the option can be removed.
func (r *Relation) Final() bool { return r != nil && r.Options.Get(OptionAppendOnly) != "" }
