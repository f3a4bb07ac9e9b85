package feature

// Dumps.
const (
	// OwnerChanges: OWNER TO transfers a schema or a function. The signer must own it and be allowed
	// to act for the new owner (42501). The schema of one of several organisations is 2BP01. Only the
	// owner in the leaf changes.
	OwnerChanges Since = 4
	// OrderedCopies: COPY TO writes the rows of a stream in the order of their offsets.
	OrderedCopies Since = 4
	// CopyOptions: COPY has WHERE, and the options QUOTE, ESCAPE, FORCE_QUOTE, FORCE_NOT_NULL and
	// FORCE_NULL. COPY TO with WHERE is 42601, and delimiters and NULL texts are checked as in
	// PostgreSQL. Validators run none over STDIN or STDOUT.
	CopyOptions Since = 4
	// OIDColumns: a column of type oid is a bigint.
	OIDColumns Since = 4
	// QualifiedPatternInputs: MATCH_RECOGNIZE can follow a name with a schema.
	QualifiedPatternInputs Since = 4
)
