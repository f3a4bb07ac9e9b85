package legacy

// Removed data. See docs/sql/retention.md.
const (
	// ViewsKeepErasedRows: a materialized view serves the rows that were erased from its input. Fix:
	// ERASE rebuilds or suspends it. Old objects: A view keeps the rows of earlier erasures, and weir
	// upgrade prints the statement that rebuilds it.
	ViewsKeepErasedRows = fixedIn5
	// DroppedColumnsStay: the rows of a table keep the values of a dropped column. Old objects: Only
	// the owner of such a table gets range proofs of it, until the statement that weir upgrade prints
	// has rewritten it.
	// Test: testnet/abcisim.TestDropColumnClearsATableAndItsHistory
	DroppedColumnsStay = fixedIn5
	// BlindedTreeKeepsSubjects: a blinded tree keeps a subject whose rows have been deleted. Old
	// objects: The subjects that had no rows at the upgrade stay until the relation is blinded again.
	// Test: testnet/abcisim.TestBlindedTreeForgetsACustomerWithoutRows
	BlindedTreeKeepsSubjects = fixedIn5
	// CorrectionsKeepExpiredRows: the corrections of a stream keep retracted rows beyond its
	// retention.
	CorrectionsKeepExpiredRows = fixedIn5
	// ExpiredErasureLeavesNoTrace: once erased rows have expired, an Iceberg export no longer learns
	// of their erasure, and keeps them. Test: lake/export.TestErasureOfRowsThatExpire
	ExpiredErasureLeavesNoTrace = fixedIn5
)
