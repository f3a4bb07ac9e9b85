package feature

// Attested answers.
const (
	// Attestations: validators can execute a query and record a salted digest of its answer.
	Attestations Since = 5
)
