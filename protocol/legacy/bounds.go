package legacy

// The time and memory of a block. See docs/spec/metering.md.
const (
	// FreeLookups: the first 100,000 leaves that a block reads are free, so one member can make it
	// take ten seconds. Fix: reading a page costs as much as writing it, once in a block for both.
	// Test: testnet/blockfuzz.TestFreeLookups.
	FreeLookups = fixedIn5
	// BudgetsAddUp: one member can use up the budgets of statements, signed batches, views and
	// backfills in the same block. Fix: each is smaller in a block that has used much of the others.
	// Test: testnet/blockfuzz.TestBudgetsAddUp.
	BudgetsAddUp = fixedIn5
)
