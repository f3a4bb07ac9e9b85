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
	// UnknownCategoriesAreNull: a category that a model does not know counts as NULL, or makes the
	// prediction NULL. Fix: it is 22023, unless the model has a rule for it, which the option
	// unknown_categories gives to one that is trained. Old views keep it. Old objects: Import a model
	// again if its categories are numbers, or are ordered texts of LightGBM.
	UnknownCategoriesAreNull = fixedIn5
	// RenamedLabelsChangePredictions: RENAME VALUE ignores a model that was imported, or trained on
	// the enum cast to text. Fix: it is 0A000 if a model that the signer may call has the old or the
	// new label, and 55000 while such a model is being trained on texts.
	RenamedLabelsChangePredictions = fixedIn5
	// TextLabelsBecomeNumbers: the bytes of a model do not say that labels such as '1' are texts, so
	// its import predicts numbers. Fix: such a model has format 2. Old objects: weir model export
	// gives that format, and so a new version, to a model that predicts such labels.
	// Test: testnet/abcisim.TestBytesOfAModelKeepItsRulesForTexts
	TextLabelsBecomeNumbers = fixedIn5
)
