package legacy

// Readers of system tables. See docs/spec/system-tables.md.
const (
	// EverybodyReadsScripts: any role's statement or view can read the text of all scripts, and the
	// positions of all producers. Test: node.TestScriptsAndPositionsArePrivate
	EverybodyReadsScripts = fixedIn5
)
