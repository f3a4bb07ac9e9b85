package legacy

// Prices that let a block exceed its bounds. See docs/spec/metering.md.
const (
	// CheapFailedCasts: a cast from text pays for the elements of an array only if it succeeds, and
	// nothing for a real that is close to zero. Test: testnet/blockfuzz.TestCheapFailedCasts.
	CheapFailedCasts = fixedIn5
)
