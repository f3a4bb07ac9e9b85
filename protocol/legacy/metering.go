package legacy

// Work that is charged too little or not at all. See docs/spec/metering.md.
const (
	// UnmeteredCalls: function calls are free and unlimited, and a row that a view or one of its
	// indexes writes counts once instead of four times.
	UnmeteredCalls = fixedIn2
	// CheapWideRows: a row costs one unit of work, however large it is.
	CheapWideRows = fixedIn2
	// CheapLargeStates: a row costs no more if it enters an operator with ten million entries.
	// Test: stream/streamtest/machine.TestRowsIntoLargeState
	CheapLargeStates = fixedIn2
	// ViewsOverrunBudgets: a view that exceeds its budget runs until the end of the block, and nothing
	// limits the work of all views together, or the state that they free.
	// Test: testnet/abcisim.TestViewsOverrunBudgets
	ViewsOverrunBudgets = fixedIn2

	// UnmeteredBytes: budgets count only rows and calls, at older prices. Bytes, access to state and
	// rows that change with time are free, and an exhausted budget does not abort at once.
	UnmeteredBytes = fixedIn3
	// UnmeteredPlanning: of all the work that precedes the execution of a statement, only binding
	// expression nodes is charged.
	UnmeteredPlanning = fixedIn3
	// UnmeteredPatterns: most of a MATCH_RECOGNIZE search is free, and so is compiling a regular
	// expression or a JSON path for each row.
	UnmeteredPatterns = fixedIn3
	// UnmeteredPages: a write is not charged for the pages that it copies.
	UnmeteredPages = fixedIn3
	// UnmeteredBackfills: a backfill is charged for its rows, but not for their size or for reading
	// them, and may use all of view_work.
	UnmeteredBackfills = fixedIn3
	// UnmeteredProposals: the statement of a proposal has no work budget.
	UnmeteredProposals = fixedIn3
	// LateCheckpoints: large entries and copied pages fill memory without bringing the next checkpoint
	// forward.
	// Test: testnet/abcisim.TestLateCheckpoints
	LateCheckpoints = fixedIn3
	// IdleViewsReserveWork: every view runs in every step and reserves step_rows, so that view_work
	// limits the number of views.
	IdleViewsReserveWork = fixedIn3
	// UnlimitedRejectionRecords: a batch without the INSERT privilege is recorded as rejected, even if
	// it has expired, expires too late, or its signer has too many records.
	// Test: testnet/abcisim.TestUnlimitedRejectionRecords
	UnlimitedRejectionRecords = fixedIn3

	// StatementsDelayCheckpoints: the work of statements brings no checkpoint nearer, so that a
	// restart can replay hundreds of expensive blocks.
	// Test: testnet/abcisim.TestStatementsDelayCheckpoints
	StatementsDelayCheckpoints = fixedIn4
	// PruningRewritesForFree: pruning a history rewrites its table's definition outside the quota of
	// maintenance. Test: testnet/abcisim.TestPruningRewritesForFree
	PruningRewritesForFree = fixedIn4
	// ProducersCloseAtOnce: one block closes any number of producers that are revoked or idle, and
	// REVOKE INSERT and DROP ROLE pay for searching those of all roles.
	// Test: testnet/abcisim.TestProducersCloseAtOnce
	ProducersCloseAtOnce = fixedIn4
	// UnmeteredSeeks: a view pays nothing for the operator state around the keys that it seeks, so a
	// block can read or copy all of it. Test: testnet/blockfuzz.TestUnmeteredSeeks
	UnmeteredSeeks = fixedIn4
	// UnmeteredLeafReads: transactions pay nothing for the leaves in which they look up keys, however
	// many there are. Test: testnet/blockfuzz.TestUnmeteredLeafReads
	UnmeteredLeafReads = fixedIn4
)
