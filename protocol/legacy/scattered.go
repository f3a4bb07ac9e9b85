package legacy

// Keys that are scattered over large relations. See docs/spec/metering.md.
const (
	// CheapScatteredKeys: writes to many leaves of a tree, and seeks all over operator state, cost far
	// less than they take. Fix: they cost more, so views fall behind or slow their producers sooner.
	// Test: testnet/blockfuzz.TestCheapScatteredKeys.
	CheapScatteredKeys = fixedIn5
)
