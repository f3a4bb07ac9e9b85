package feature

// Changing columns and enums that are in use.
const (
	// ReshapedViews: the new query of a materialized view can drop, retype and reorder its columns,
	// and change its key while other views read it.
	ReshapedViews Since = 4
	// StreamColumnChanges: ALTER STREAM drops and widens columns, and changes defaults and
	// constraints.
	StreamColumnChanges Since = 4
	// EnumRenames: an enum can be renamed and moved, and its labels renamed while it is in use.
	EnumRenames Since = 4
)
