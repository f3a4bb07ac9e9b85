package feature

// Suspended views.
const (
	// BacklogOptions: a relation can have the option backlog_retention, and a view can be suspended
	// WITHOUT BACKLOG.
	BacklogOptions Since = 4
)
