package legacy

// Late rows and corrections. See docs/spec/plans.md.
const (
	// LateRowsMissOpenResults: a view admits a late row or a correction by the watermark of its own
	// stream alone, and so leaves it out of joins, unions, sessions and window functions whose results
	// are still open. A temporal join keeps using a retracted version, and ignores one that is later
	// than allowed_lateness, also for later rows. Old views keep it.
	LateRowsMissOpenResults = fixedIn4
	// DeleteMissesOwnRows: DELETE on a stream silently skips the rows that its transaction appends.
	// Test: testnet/abcisim.TestDeleteMissesOwnRows
	DeleteMissesOwnRows = fixedIn4
)
