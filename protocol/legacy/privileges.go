package legacy

// Privileges.
const (
	// StreamIgnoresDeleteGrant: only the owner of a stream can retract its rows, although DELETE can
	// be granted on it.
	StreamIgnoresDeleteGrant = fixedIn4
	// DefinitionsChangeSequences: a view, function or default of one organisation calls nextval and
	// setval with the privileges of another that uses it.
	DefinitionsChangeSequences = fixedIn4
)
