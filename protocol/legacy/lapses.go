package legacy

// The dependencies of scripts. See docs/spec/joint.md.
const (
	// ScriptsWatchNames: a script runs on changed rows that it copies from a stream or a joint
	// relation, or through a view or function that it creates, but lapses with a new default of an
	// input. Fix: it depends on the rows that its queries scan, and on what an input means to its
	// readers. Open proposals keep their dependencies.
	// Test: app/members.TestScriptsWatchWhatTheyScan
	ScriptsWatchNames = fixedIn5
	// LapsedScriptsStayOpen: a script that can no longer run keeps the state open or approved. Fix: it
	// gets the state lapsed.
	// Test: app/members.TestLapsedScriptsAreClosed
	LapsedScriptsStayOpen = fixedIn5
)
