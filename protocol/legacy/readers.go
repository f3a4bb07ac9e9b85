package legacy

// Readers of new objects. See docs/spec/grants.md.
const (
	// NewObjectsArePublic: every role can read a new table, stream, sequence or model, and a new view
	// if it can read the view's inputs. Fix: only the owner and grantees can. Old objects: The upgrade
	// closes those without a grant of SELECT, and grants them to the owners of their dependents.
	NewObjectsArePublic = fixedIn5
	// MembersCannotReadJointObjects: the members of a joint role need a grant to read its objects.
	// Old objects: They still need one for a relation that they could not read before the upgrade.
	MembersCannotReadJointObjects = fixedIn5
)
