package legacy

// Transactions.
const (
	// EmptyLanesAreFree: an empty batch starts a lane, which is stored forever, without using the
	// role's quota of rows.
	// Test: app/tx.TestEmptyBatchThatStartsALaneUsesQuota
	EmptyLanesAreFree = fixedIn3
	// CheapTableRows: a row for a table takes no more of a block's work than one for a stream.
	// Test: app/tx.TestWorkOfTableRows
	CheapTableRows = fixedIn3
)
