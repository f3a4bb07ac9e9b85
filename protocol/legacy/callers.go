package legacy

// Rights that one organisation gains through another.
const (
	// EverybodyCallsDefiners: every role can call a new SECURITY DEFINER routine. Fix: only the roles
	// of its owner's organisation can, but not their customers. A trigger on another organisation's
	// table needs EXECUTE for that table's owner whenever it fires. Old objects: The upgrade applies
	// this to each definer that PUBLIC can call. Grant EXECUTE to the other callers beforehand.
	EverybodyCallsDefiners = fixedIn5
	// MembershipWithoutConsent: an organisation can grant its roles to those of another. Fix: the
	// member's organisation must repeat the GRANT. Old objects: Existing memberships stay.
	MembershipWithoutConsent = fixedIn5
	// ForeignViewCopiesRows: a write can read another organisation's view of the writer's own rows.
	// Fix: 42501, unless the target is the writer's own and hidden from that organisation.
	ForeignViewCopiesRows = fixedIn5
)
