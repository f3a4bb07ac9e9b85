package legacy

// What a transaction sees of itself, and what it leaves behind. See docs/sql/transactions.md.
const (
	// ReadsMissOwnWrites: a stream or materialized view that the transaction has changed is read
	// without those changes, so that a routine or a trigger can pass a limit that it checks. Fix:
	// the read is rejected with 0A000. Old objects: Routines and triggers that write before such a
	// read now fail. Let them read first, or keep the total in a table.
	// Test: testnet/abcisim.TestReadsMissOwnWrites.
	ReadsMissOwnWrites = fixedIn5
	// RollbackUndoesSetval: a rejection or an exception handler undoes setval, so that the sequence
	// can repeat values. Test: testnet/abcisim.TestRollbackUndoesSetval.
	RollbackUndoesSetval = fixedIn5
)
