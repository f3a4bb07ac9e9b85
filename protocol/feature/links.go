package feature

// Links between networks.
const (
	// WidenedSources: a link into a stream recognises its last row by the columns that it imports, so
	// it can continue after its source view has gained others.
	WidenedSources Since = 4
)
