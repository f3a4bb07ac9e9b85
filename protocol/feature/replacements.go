package feature

// Replacing the query of a materialized view.
const (
	// InheritedState: a new query takes over the state of the operators that it shares with the old
	// one, if their input rows have expired.
	InheritedState Since = 4
	// FromWindow: FROM WINDOW applies a new query only to the windows from a given time on.
	FromWindow Since = 4
)
