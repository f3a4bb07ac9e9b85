package legacy

// Routines, triggers and row types. See docs/spec/routines.md.
const (
	// StandardBodiesBindLate: a RETURN or BEGIN ATOMIC body with statements uses whatever has its
	// names at each call, and reads time literals under the caller's settings. Fix: literals are read
	// under the creator's, and a call fails with 0A000 if a name or * has changed its meaning. Old
	// objects: A routine keeps it until it is replaced.
	StandardBodiesBindLate = fixedIn5
	// UnusedCallsSkipped: a volatile function that only computes is not called, and raises no error,
	// for an unused column of a subquery or view. Old objects: A function keeps it until it is
	// replaced.
	UnusedCallsSkipped = fixedIn5
	// SurplusWritingCalls: a function that writes is called in a join with no rows, and for the rows
	// of a cursor or loop that are never fetched. A cursor with FOR UPDATE returns a row that has
	// changed since it was opened. Fix: 0A000.
	SurplusWritingCalls = fixedIn5
	// FunctionCopiesGoStale: after a function is replaced, its old body stays in the predicate of a
	// unique index, in a check whose column has changed its type, and in the owner's views and
	// functions from before version 3. Fix: the replacement or the change of type fails with 0A000.
	// Old objects: Create such an index or check again.
	FunctionCopiesGoStale = fixedIn5
	// WholeRowsMissColumns: a whole-row reference or row type in a definition does not follow ADD
	// COLUMN and RENAME COLUMN. Fix: these fail with 2BP01, and a default or constraint cannot name
	// the row type of a relation (0A000).
	WholeRowsMissColumns = fixedIn5
	// RecordsLoseDomains: an assignment to a field of a record variable ignores the domain of the
	// column that it was read from.
	RecordsLoseDomains = fixedIn5
	// TableAsLosesDomains: the columns of CREATE TABLE AS, and of LIKE a view, have the base types of
	// their domains. Old objects: Such a table does not check them.
	TableAsLosesDomains = fixedIn5
	// ReturningSubquerySkipsRows: with a subquery in RETURNING, UPDATE and DELETE skip the rows that
	// policies for SELECT hide, even if nothing reads the table. Fix: 0A000.
	ReturningSubquerySkipsRows = fixedIn5
	// FunctionsIgnoreCollation: a function ignores COLLATE "C" of its argument. Fix: its result has
	// the collation, and the call fails with 0A000 if the body depends on it. Old views keep it.
	FunctionsIgnoreCollation = fixedIn5
	// StableCallSeesOwnExpression: in an expression of a routine, a stable function sees what an
	// earlier call in the same expression has written.
	StableCallSeesOwnExpression = fixedIn5
	// SubqueryKeepsRowCount: an expression with a subquery does not set ROW_COUNT.
	SubqueryKeepsRowCount = fixedIn5
	// SetDefaultInUTC: the action SET DEFAULT ignores the time zone and formats of the session.
	SetDefaultInUTC = fixedIn5
	// ActionsPrecedeTriggers: the actions and checks of foreign keys run before the AFTER triggers of
	// their row whatever those are named, and in an UPDATE also before those of earlier rows.
	ActionsPrecedeTriggers = fixedIn5
	// DisabledActionsRun: the actions of foreign keys run after DISABLE TRIGGER ALL. Fix: a change
	// that needs one fails with 55000.
	DisabledActionsRun = fixedIn5
	// GeneratedColumnSkipsTrigger: on a table with a BEFORE UPDATE trigger, one for UPDATE OF a
	// generated column fires only if SET names a column from which that is computed.
	GeneratedColumnSkipsTrigger = fixedIn5
	// WithPrecedesStatementTrigger: the triggers of a WITH query that writes fire before the BEFORE
	// STATEMENT trigger of the statement that reads it. Fix: 0A000.
	WithPrecedesStatementTrigger = fixedIn5
	// ExclusionCheckedAfterUpdate: UPDATE checks an exclusion constraint that is not deferrable only
	// after it has removed all old rows.
	ExclusionCheckedAfterUpdate = fixedIn5
)
