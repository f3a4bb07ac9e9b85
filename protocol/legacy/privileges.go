package legacy

// Privileges.
const (
	// StreamIgnoresDeleteGrant: only the owner of a stream can retract its rows, although DELETE can
	// be granted on it. Fix: a grantee, also of an earlier grant, retracts the rows that its policies
	// allow.
	StreamIgnoresDeleteGrant = fixedIn4
	// DefinitionsChangeSequences: a view, function or default of one organisation calls nextval and
	// setval with the privileges of another that uses it. Old objects: A view or function that calls
	// pg_get_serial_sequence can still advance the sequence of another organisation, and such a table
	// function works only for its owner (0A000). Define it again.
	DefinitionsChangeSequences = fixedIn4
)
