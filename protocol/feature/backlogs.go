package feature

// Suspended views. See docs/spec/backlogs.md.
const (
	// BacklogOptions: a relation can have the option backlog_retention, and a view on_error = 'skip'.
	// A view can be suspended WITHOUT BACKLOG, and ALTER can set its state_entries.
	BacklogOptions Since = 4
)
