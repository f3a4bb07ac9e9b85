package feature

// What proofs say about definitions. See docs/spec/joint.md.
const (
	// CompleteRules: weir_definitions records that a replacement was abandoned, what ended formulas
	// have read, what a detached view keeps copies of, and when a table is parted from its closing
	// view. Proofs have the sources of closed periods and the writers of joint tables.
	CompleteRules Since = 5
)
