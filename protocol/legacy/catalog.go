package legacy

// ALTER TABLE.
const (
	// RewriteOrphansChildren: a change of a key's type is not checked against the rows that
	// reference the key.
	RewriteOrphansChildren = fixedIn3
	// RewriteLosesPositions: a rewrite invalidates the positions of the table's producers.
	RewriteLosesPositions = fixedIn3
	// RewriteSkipsHistory: the rows that a rewrite changes get no new version in the history.
	RewriteSkipsHistory = fixedIn3
	// RebuiltIndexLosesComment: a rebuilt index loses its comment, and the effect of SET CONSTRAINTS.
	RebuiltIndexLosesComment = fixedIn3
	// ConstraintCommentsStayBehind: a comment keeps the name of a dropped or renamed constraint.
	// Test: testnet/abcisim.TestCommentIsDroppedWithItsConstraintFromVersion3
	ConstraintCommentsStayBehind = fixedIn3
	// SequencesStayBehind: the sequences of a table keep its former schema and owner.
	SequencesStayBehind = fixedIn3
	// SerialOverridesSetDefault: SET DEFAULT is ignored for a serial column that the statement adds.
	SerialOverridesSetDefault = fixedIn3
)

// Views and loads.
const (
	// RebuildsLoseExpiredRows: TRUNCATE and bulk loads rebuild the views over their table, even
	// suspended ones, and even if the rows of another input have expired. Fix: no view is rebuilt from
	// such inputs, nor a suspended one by these statements.
	RebuildsLoseExpiredRows = fixedIn3
	// NewViewMissesErasure: a view needs no FROM RETAINED if its own transaction erases its input.
	NewViewMissesErasure = fixedIn3
	// ResumeMissesSuspend: RESUME has no effect on a view that its own transaction has suspended.
	ResumeMissesSuspend = fixedIn3
	// CycleThroughOldQuery: a view can depend on itself through a plain view and the old query of a
	// view that is being replaced. Fix: 55000.
	// Test: app/execute.TestCycleThroughAnOldQueryDoesNotPreventRestart
	CycleThroughOldQuery = fixedIn3
	// LoadKeepsOldGeneration: a load is attached to a table whose generated columns have other
	// expressions than those that computed its rows.
	LoadKeepsOldGeneration = fixedIn3
)

// Limits and metering. See docs/spec/metering.md.
const (
	// UnmeteredRebuilds: emptying a view for a rebuild is free, however many rows it has.
	UnmeteredRebuilds = fixedIn3
	// UnmeteredCopySearch: the search for the inlined copies of a changed function is free.
	// Test: testnet/abcisim.TestSearchForInlinedCopiesIsMeteredFromVersion3
	UnmeteredCopySearch = fixedIn3
	// UnlimitedDependencies: nothing limits the dependencies among an organisation's relations.
	// Test: testnet/abcisim.TestDependenciesAreLimitedFromVersion3
	UnlimitedDependencies = fixedIn3
	// IDsReachTemporaryRange: a statement can allocate the ids of temporary relations, which have no
	// privileges. Fix: an id of 2^30 - 2^16 or more is 54000.
	// Test: app/ddl.TestIDsNeverReachThoseOfTemporaryTables
	IDsReachTemporaryRange = fixedIn3
	// UnloadableDefinitions: a catalog entry that does not decode is accepted, and stops each node at
	// its restart. Fix: XX000. Test: app/ddl.TestPlanThatDoesNotDecodeIsRejectedFromVersion3
	UnloadableDefinitions = fixedIn3
)
