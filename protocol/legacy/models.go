package legacy

// Models.
const (
	// PredictReturnsClassNumber: predict returns the position of a class instead of its label. A
	// model that was created with this bug keeps it.
	// Test: testnet/abcisim.TestPredictReturnsClassNumber
	PredictReturnsClassNumber = fixedIn4
	// SwappedInputsInExpressions: predict accepts inputs in the wrong order unless they are plain
	// columns.
	SwappedInputsInExpressions = fixedIn4
)
