package feature

// Replacing the query of a materialized view. See docs/spec/replacements.md.
const (
	// InheritedState: a new query takes over the state of the operators that it shares with the old
	// one, if their input rows have expired.
	InheritedState Since = 4
	// FromWindow: FROM WINDOW and FROM HEIGHT apply a new query only from a given time or height on.
	// That needs the privileges of both queries.
	FromWindow Since = 4
)
