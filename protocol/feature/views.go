package feature

// Views and their storage.
const (
	// BoundedState: a view whose state exceeds the parameter view_entries is suspended.
	BoundedState Since = 2
	// BoundedLeaves: a leaf of a tree is limited in bytes, and not only in entries.
	BoundedLeaves Since = 3
	// StateSeparators: the inner pages of operator state hold only prefixes of long keys.
	// Old objects: Rows above 16 KiB in the state of a join, session or window function stay in
	// memory, whatever state_mib says, until the view is rebuilt.
	StateSeparators Since = 4
	// DefinitionVersions: a materialized view records the version under which its query was bound.
	DefinitionVersions Since = 4
	// LateRowCounts: a view reads <stream>_late too, and counts the rows that its closed windows miss.
	LateRowCounts Since = 3
)
