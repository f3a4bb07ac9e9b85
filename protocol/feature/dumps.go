package feature

// What dumps need.
const (
	// OwnerChanges: OWNER TO transfers a schema or a function.
	OwnerChanges Since = 4
	// OrderedCopies: COPY TO writes the rows of a stream in the order of their offsets.
	OrderedCopies Since = 4
	// QualifiedPatternInputs: MATCH_RECOGNIZE can follow a name with a schema.
	QualifiedPatternInputs Since = 4
)
