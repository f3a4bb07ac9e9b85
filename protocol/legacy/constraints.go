package legacy

// Constraints, referential actions, generated columns and sequences.
const (
	// KeyLookupHidesErrors: UPDATE and DELETE by primary key treat a condition that fails as false.
	KeyLookupHidesErrors = fixedIn2
	// CascadesMoveChildrenTwice: ON UPDATE CASCADE runs in the order of the rows, and so merges their
	// children if one row gets the former key of another. Fix: the other's children move first. In a
	// cycle of keys, the row that takes the first one must have no children (23505).
	CascadesMoveChildrenTwice = fixedIn3
	// CascadesIgnoreModifiers: ON UPDATE CASCADE stores a key that does not fit the child's column,
	// which can make the row unreadable. Fix: 23503.
	CascadesIgnoreModifiers = fixedIn3
	// EqualKeysSkipActions: changing a referenced key from 1.5 to 1.50, or the sign of a zero,
	// triggers no action.
	EqualKeysSkipActions = fixedIn3
	// SetDefaultEvaluatedOnce: the action SET DEFAULT gives all children one value of a volatile
	// default.
	SetDefaultEvaluatedOnce = fixedIn3
	// SetDefaultAsSigner: the action SET DEFAULT has the privileges of the signer, and not those of
	// the table's owner.
	SetDefaultAsSigner = fixedIn3
	// SelfReferenceCheckedEarly: a new foreign key to a new unique constraint of the same table misses
	// the parents that follow their children.
	SelfReferenceCheckedEarly = fixedIn3
	// DeferredChecksKeepOldTypes: a deferred foreign key check fails to find a parent if an ALTER
	// TABLE has since changed the integer type of its key.
	DeferredChecksKeepOldTypes = fixedIn3
	// UpdatesRewriteEntries: an UPDATE rewrites, and pays for, the entries of constraints whose
	// columns it does not change.
	UpdatesRewriteEntries = fixedIn3
	// GeneratedColumnsRecomputed: UPDATE and ALTER TABLE compute, and pay for, all generated columns.
	// Fix: ALTER TABLE computes those that it adds, and UPDATE and referential actions those that read
	// a column which SET names or whose value changes.
	GeneratedColumnsRecomputed = fixedIn3
	// TableWritersSetSequences: UPDATE on a table is enough to call setval on its sequences. Fix: it
	// needs UPDATE on the sequence, or its ownership.
	TableWritersSetSequences = fixedIn3
	// RejectionKeepsSetval: a rejected transaction still restarts or sets a sequence.
	RejectionKeepsSetval = fixedIn3
	// PanicAdvancesSequences: a transaction that panics still advances its sequences.
	// Test: testnet/abcisim.TestPanicAdvancesSequences
	PanicAdvancesSequences = fixedIn3
	// LoadsSkipRowNumbers: a part of a load can take so many row numbers that its table's counter
	// wraps.
	LoadsSkipRowNumbers = fixedIn3
	// StaleCurrval: currval ignores the values that a session took in statements that it did not send.
	// Fix: with began, the last values that a statement carries replace earlier ones.
	// Test: testnet/abcisim.TestStaleCurrval
	StaleCurrval = fixedIn3
	// ConstraintNamesTooLong: the generated name of a check or a primary key can exceed 63 bytes, and
	// that of a sequence can have part of a character. Fix: it is shortened as in PostgreSQL.
	ConstraintNamesTooLong = fixedIn5
	// RetypeGuessesFunction: ALTER COLUMN TYPE can bind a check to another schema's function that has
	// the same body in PL/pgSQL.
	RetypeGuessesFunction = fixedIn5
)
