package feature

// The text of statements.
const (
	// LongStatements: the text of a statement may be longer than 1 MiB.
	LongStatements Since = 3
)
