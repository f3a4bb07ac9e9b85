package feature

// What dumps need.
const (
	// OwnerChanges: OWNER TO transfers a schema or a function.
	OwnerChanges Since = 4
	// OrderedCopies: COPY TO writes the rows of a stream in the order of their offsets.
	OrderedCopies Since = 4
	// CopyOptions: COPY has WHERE, and the options QUOTE, ESCAPE, FORCE_QUOTE, FORCE_NOT_NULL and
	// FORCE_NULL.
	CopyOptions Since = 4
	// OIDColumns: a column of type oid is a bigint.
	OIDColumns Since = 4
	// QualifiedPatternInputs: MATCH_RECOGNIZE can follow a name with a schema.
	QualifiedPatternInputs Since = 4
)
