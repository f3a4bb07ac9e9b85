package feature

// Foreign keys of large changes. See docs/spec/jobs.md.
const (
	// ParentChecks: validators can check the foreign keys of a load in steps, before it is attached.
	ParentChecks Since = 5
)
