package feature

// Changing columns and enums that are in use.
const (
	// ReshapedViews: the new query of a materialized view can drop, retype and reorder its columns,
	// and change its key while other views read it.
	ReshapedViews Since = 4
	// StreamColumnChanges: ALTER STREAM drops and widens columns, and changes defaults and
	// constraints. A check that it adds is NOT VALID.
	StreamColumnChanges Since = 4
	// EnumRenames: an enum can be renamed and moved, and its labels renamed while it is in use. RENAME
	// VALUE rewrites the tables, converts the streams, rebuilds the views and creates their indexes
	// anew. It is 0A000 if a model was trained on the enum.
	EnumRenames Since = 4
	// RetypedPredicates: a column in the predicate of a partial index can change its type.
	RetypedPredicates Since = 5
)
