package legacy

// Views that continue by themselves. See docs/spec/backlogs.md.
const (
	// OverrunNeedsResume: a view that exceeds its work budget in one block stays suspended until
	// RESUME. Fix: it catches up, or is rebuilt, by itself. Old objects: One that is suspended may
	// still need RESUME.
	OverrunNeedsResume = fixedIn5
	// ReplacementStalls: a new query that a REVOKE suspends during its backfill stays suspended after
	// the GRANT, and a second REVOKE then does not suspend the old query.
	ReplacementStalls = fixedIn5
	// DeadlineDiscardsTotals: a suspended view loses its state when its backlog ends, with what it has
	// computed from expired rows. Fix: it and the views below it keep their state, and RESUME WITH GAP
	// continues from that.
	DeadlineDiscardsTotals = fixedIn5
	// InterruptedBackfillLosesRows: rows expire behind a backfill, which loses them if it is
	// suspended in the middle of a table or view. Fix: retention waits, and it starts over by itself.
	InterruptedBackfillLosesRows = fixedIn5
	// ErasureDiscardsTotals: a suspended view loses its state if ERASE cannot search all corrections
	// in its backlog within the block's budget. Fix: the search continues in later blocks.
	ErasureDiscardsTotals = fixedIn5
	// RebuildEmptiesSuspendedViews: a large write or a correction of a history deletes the rows of
	// suspended views above the ones that it rebuilds, although those may be the only copy of totals.
	// Test: testnet/abcisim.TestTruncateKeepsTheRowsOfSuspendedViews
	RebuildEmptiesSuspendedViews = fixedIn5
	// SuspensionStopsSwitch: a suspension stops a new query that has taken over state or is passing
	// another layout to the views above, so that views can wait for each other for ever.
	SuspensionStopsSwitch = fixedIn5
	// InheritedOperatorsFailOnNull: a column of a stream can be dropped although operators that a view
	// has taken over from an earlier query can fail without it. The view then lacks all later rows.
	InheritedOperatorsFailOnNull = fixedIn5
)
