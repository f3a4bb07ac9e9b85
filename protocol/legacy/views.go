package legacy

// Materialized views and their privileges. See docs/spec/blocks.md.
const (
	// ViewsBypassPrivileges: a view and its errors can be read by roles that cannot read its inputs,
	// and it keeps running after its owner has lost SELECT on them.
	ViewsBypassPrivileges = fixedIn3
	// OwnerLiftsVotedSuspension: the owner of a view that a vote has suspended restarts it by
	// replacing its query.
	OwnerLiftsVotedSuspension = fixedIn3
	// NewViewReadsReplacedColumns: a transaction reads a view that it has created over the old rows of
	// an input, although the view was bound against the columns that are to replace them.
	NewViewReadsReplacedColumns = fixedIn3
)
