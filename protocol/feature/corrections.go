package feature

// Corrections of what has been recorded. See docs/spec/histories.md.
const (
	// RetractPrivilege: GRANT RETRACT lets a role retract the rows of a stream that it has produced.
	RetractPrivilege Since = 4
	// HistoryCorrections: UPDATE and DELETE take FOR PORTION OF SYSTEM_TIME.
	HistoryCorrections Since = 4
)
