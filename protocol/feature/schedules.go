package feature

// Scheduled scripts. See docs/spec/joint.md.
const (
	// RecurringScripts: a script that begins with CALL repeat_every runs on a calendar, until as many
	// members vote against it as had to approve it. A scheduled script that cannot complete yet is
	// tried again.
	RecurringScripts Since = 5
)
