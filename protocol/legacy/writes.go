package legacy

// INSERT, UPDATE, DELETE and COPY.
const (
	// WritesIgnoreJoinConditions: UPDATE ... FROM and DELETE ... USING ignore the conditions of inner
	// joins, and change the wrong rows.
	WritesIgnoreJoinConditions = fixedIn3 | screened
	// CastKeyMissesRows: a write that casts its primary key, or compares it with a volatile value,
	// looks up one key although others match.
	CastKeyMissesRows = fixedIn3
	// MissedRowsUnreported: such a write succeeds. Sessions bind without this bug, and so refuse it.
	MissedRowsUnreported = fixedIn3 | screened
	// KeyLookupRounds: a value that is compared with the primary key is first converted to the key's
	// type, so the write changes a row that does not match, or fails.
	KeyLookupRounds = fixedIn3 | screened
	// KeyRangesNotFolded: a cast of a constant in WHERE is evaluated for each row, and selects no
	// range of a key or index.
	KeyRangesNotFolded = fixedIn3
	// ConflictSetIgnoresWhere: DO UPDATE with subqueries evaluates SET also for the rows that its
	// WHERE skips.
	ConflictSetIgnoresWhere = fixedIn3 | rowOrder
	// ConflictUsesFirstIndex: ON CONFLICT looks only in the first of several matching unique indexes.
	ConflictUsesFirstIndex = fixedIn3 | screened
	// ReturningStarNotExpanded: RETURNING (t.*) is not expanded to columns.
	ReturningStarNotExpanded = fixedIn3
	// FailedConstantsTakeValues: an INSERT takes values of sequences before a constant in its VALUES
	// fails, such as one that is too large for its column.
	FailedConstantsTakeValues = fixedIn4
	// CopyRepeatsColumn: the column list of COPY can name a column twice.
	CopyRepeatsColumn = fixedIn3 | screened
	// BinaryCopyOutRejected: COPY ... TO has no binary format.
	BinaryCopyOutRejected = fixedIn2 | screened
)
