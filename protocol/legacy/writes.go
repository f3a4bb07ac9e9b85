package legacy

// INSERT, UPDATE, DELETE and COPY.
const (
	// WritesIgnoreJoinConditions: UPDATE ... FROM and DELETE ... USING ignore the conditions of inner
	// joins, and change the wrong rows.
	WritesIgnoreJoinConditions = fixedIn3
	// CastKeyMissesRows: a write that casts its primary key, or compares it with a volatile value,
	// looks up one key although others match. Fix: it does so only if the cast keeps keys distinct,
	// and the value is the same for all rows.
	CastKeyMissesRows = fixedIn3
	// KeyLookupRounds: a value that is compared with the primary key is first converted to the key's
	// type, so the write changes a row that does not match, or fails.
	KeyLookupRounds = fixedIn3
	// KeyRangesNotFolded: a cast of a constant in WHERE is evaluated for each row, and selects no
	// range of a key or index.
	KeyRangesNotFolded = fixedIn3
	// ConflictSetIgnoresWhere: DO UPDATE with subqueries evaluates SET also for the rows that its
	// WHERE skips. Fix: only if that is volatile.
	ConflictSetIgnoresWhere = fixedIn3
	// ConflictUsesFirstIndex: ON CONFLICT looks only in the first of several matching unique indexes.
	ConflictUsesFirstIndex = fixedIn3
	// ReturningStarNotExpanded: RETURNING (t.*) is not expanded to columns.
	ReturningStarNotExpanded = fixedIn3
	// FailedConstantsTakeValues: an INSERT takes values of sequences before a constant in its VALUES
	// fails, such as one that is too large for its column. Fix: with volatile calls, it evaluates the
	// constants first, once.
	FailedConstantsTakeValues = fixedIn4
	// CopyRepeatsColumn: the column list of COPY can name a column twice.
	CopyRepeatsColumn = fixedIn3
	// BinaryCopyOutRejected: COPY ... TO has no binary format.
	BinaryCopyOutRejected = fixedIn2
)
