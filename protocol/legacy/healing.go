package legacy

// Views that continue by themselves. See docs/spec/backlogs.md.
const (
	// OverrunNeedsResume: a view that exceeds its work budget in one block stays suspended until
	// RESUME. Fix: it catches up by itself. Old objects: One that is suspended still needs RESUME.
	OverrunNeedsResume = fixedIn5
	// ReplacementStalls: a new query that a REVOKE suspends during its backfill stays suspended after
	// the GRANT, and a second REVOKE then does not suspend the old query.
	ReplacementStalls = fixedIn5
	// DeadlineDiscardsTotals: a suspended view loses its state when its backlog ends, with what it has
	// computed from expired rows. Fix: it keeps its state, and RESUME WITH GAP continues from that.
	DeadlineDiscardsTotals = fixedIn5
	// InheritedOperatorsFailOnNull: a column of a stream can be dropped although operators that a view
	// has taken over from an earlier query can fail without it. The view then lacks all later rows.
	InheritedOperatorsFailOnNull = fixedIn5
)
