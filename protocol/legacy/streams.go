package legacy

// Streams and their watermarks.
const (
	// LateByOwnWatermark: a row is late if it is behind its own producer's watermark, even if no
	// window has closed, and one row from a fast clock advances that watermark.
	LateByOwnWatermark = fixedIn3
	// WatermarksAdvanceMidTransaction: DDL in a transaction with rows can step the views with new
	// watermarks, which closes windows before the remaining on-time rows arrive.
	// Test: testnet/abcisim.TestWatermarksAdvanceMidTransaction
	WatermarksAdvanceMidTransaction = fixedIn3
	// StaleLogDefinitions: a statement reads a stream or a history under its definition from before
	// the transaction, even if an earlier statement has altered it.
	StaleLogDefinitions = fixedIn3
)
