package catalog

// OptionLineage is "true" for a stream whose log keeps the signing key and the signed header of
// each batch, so that they outlive its block. <stream>_on_time has the option too.
const OptionLineage = "lineage"

// SigningKeyColumn is the hidden column that such a stream has after the first four. It holds the
// key in lower-case hexadecimal.
const SigningKeyColumn = "weir_signing_key"

// KeepsSigners reports whether r has OptionLineage.
func (r *Relation) KeepsSigners() bool { return r.Options.Get(OptionLineage) != "" }

// HiddenWidth returns the number of hidden columns of a stream.
func (r *Relation) HiddenWidth() int {
	n := NumHidden
	if r.KeepsSigners() {
		n++
	}
	if r.HasPositions() {
		n++
	}
	return n
}
