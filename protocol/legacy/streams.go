package legacy

// Streams and their watermarks. See docs/spec/blocks.md.
const (
	// LateByOwnWatermark: a row is late if it is behind its own producer's watermark, and is dropped
	// even if no window has closed. One row from a fast clock advances that watermark. Old views keep
	// it. Old objects: Once a view with EMIT ON WINDOW CLOSE is replaced, it counts the late rows that
	// it had dropped from open windows, so its closed windows can change.
	LateByOwnWatermark = fixedIn3
	// WatermarksAdvanceMidTransaction: DDL in a transaction with rows can step the views with new
	// watermarks, which closes windows before the remaining on-time rows arrive.
	// Test: testnet/abcisim.TestWatermarksAdvanceMidTransaction
	WatermarksAdvanceMidTransaction = fixedIn3
	// StaleLogDefinitions: a statement reads a stream or a history under its definition from before
	// the transaction, even if an earlier statement has altered it.
	StaleLogDefinitions = fixedIn3
)
