package legacy

// Privileges.
const (
	// StreamIgnoresDeleteGrant: only the owner of a stream can retract its rows, although DELETE can
	// be granted on it.
	StreamIgnoresDeleteGrant = fixedIn4
)
