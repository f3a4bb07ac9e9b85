package legacy

// Replacing the query of a materialized view. See docs/spec/replacements.md.
const (
	// ReplaceResetsOptions: CREATE OR REPLACE gives a view the time zone of its session, and resets
	// the options that it does not repeat.
	ReplaceResetsOptions = fixedIn4
	// ReplaceRebuildsReaders: replacing a view rebuilds all views above it. With FROM RETAINED, those
	// of other roles lose what they have computed from expired rows.
	ReplaceRebuildsReaders = fixedIn4
)
