package legacy

// Transactions.
const (
	// EmptyLanesAreFree: an empty batch starts a lane, which is stored forever, without using the
	// role's quota of rows. Fix: it counts as one row.
	// Test: app/tx.TestEmptyBatchThatStartsALaneUsesQuota
	EmptyLanesAreFree = fixedIn3
	// CheapTableRows: a row for a table takes no more of a block's work than one for a stream. Fix: it
	// counts 16, as far as its transaction still fits into an empty block.
	// Test: app/tx.TestWorkOfTableRows
	CheapTableRows = fixedIn3
)
