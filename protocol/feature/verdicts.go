package feature

// What proofs say about definitions. See docs/spec/joint.md.
const (
	// CompleteRules: weir_definitions records that a replacement was abandoned, and proofs have the
	// sources of closed periods and the writers of joint tables.
	CompleteRules Since = 5
)
