package feature

// Models. See docs/spec/models.md.
const (
	// NamedInputs: the inputs of predict and its relatives can be passed by name.
	NamedInputs Since = 4
	// TextTraining: the features and the label of a model that is trained can be text.
	TextTraining Since = 4
)
