package legacy

// Models. See docs/spec/models.md.
const (
	// PredictReturnsClassNumber: predict returns the position of a class, from 0, instead of its
	// label. Old objects: A model, and one that replaces it, keeps predicting the numbers of classes.
	// Import it under a new name, or look the label up in outputs of weir_models.
	// Test: testnet/abcisim.TestPredictReturnsClassNumber
	PredictReturnsClassNumber = fixedIn4
	// SwappedInputsInExpressions: predict accepts inputs in the wrong order unless they are plain
	// columns. Fix: an expression that reads a column with the name of another input is 22023, unless
	// that input reads it too.
	SwappedInputsInExpressions = fixedIn4
)
