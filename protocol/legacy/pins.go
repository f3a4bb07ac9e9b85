package legacy

// What one party can do to the objects of a joint role. See docs/spec/joint.md.
const (
	// HandoverKeepsArrangements: after a handover to a joint role, others keep CREATE on a schema,
	// their objects in it, their foreign keys to a table, and their producers on a stream. Fix: these
	// end, or the script is rejected. Earlier handovers are not revisited.
	// Test: app/members.TestOnePartyObstructsOnlyVersion4
	HandoverKeepsArrangements = fixedIn5

	// NewNamesStopJointCode: an organisation makes a joint routine fail, or a script lapse, with an
	// overload or another new object of a name that they use. Fix: they do not see that object.
	// Test: app/members.TestOnePartyObstructsOnlyVersion4
	NewNamesStopJointCode = fixedIn5

	// DependentsStopScripts: an organisation makes a script fail with a definition that depends on an
	// object of the joint role, or by renaming an input. Fix: the script detaches or drops what is in
	// its way, its inputs keep their names, and only a script can make an organisation's table, stream
	// or type use a joint function or type. Those that already do keep it. The upgrade drops the
	// foreign keys of organisations to joint tables, and new ones are rejected.
	// Test: app/members.TestOnePartyObstructsOnlyVersion4
	DependentsStopScripts = fixedIn5
)
