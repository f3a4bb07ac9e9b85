package legacy

// Names, patterns and types that PostgreSQL reads otherwise. See docs/sql/differences.md.
const (
	// BodyLiteralsIgnoreCaller: a time literal in the string body of a scalar function is read under
	// the settings of its creator. Old objects: Functions keep it until they are replaced.
	// Test: node.TestMeaningsEqualPostgres
	BodyLiteralsIgnoreCaller = fixedIn5
	// CollatedLiteralCountsSpaces: the trailing spaces of a literal or varchar with COLLATE are
	// significant in a comparison with a char value. Old views keep it.
	CollatedLiteralCountsSpaces = fixedIn5
	// DeferredEventsOutOfOrder: the deferred triggers and the deferred checks of a statement do not
	// run in the order of their rows and names.
	DeferredEventsOutOfOrder = fixedIn5
	// EmptyGrantIgnoresRoles: GRANT and REVOKE on all tables of a schema that has none accept roles
	// that do not exist.
	EmptyGrantIgnoresRoles = fixedIn5
	// FloatKeysIgnoreDigits: a float that is a key of jsonb_object_agg ignores extra_float_digits. Old
	// views keep it. Test: node.TestMeaningsEqualPostgres
	FloatKeysIgnoreDigits = fixedIn5
	// PathOrderIgnored: a name means the built-in object even if the search path has another schema
	// with that name before pg_catalog. Fix: an error. Old views keep it.
	PathOrderIgnored = fixedIn5
	// RelationKindUnchecked: ALTER VIEW and ALTER SEQUENCE rename an index, and SET TABLESPACE and
	// COPY accept a plain view or a sequence.
	RelationKindUnchecked = fixedIn5
	// TableAsLosesModifiers: CREATE TABLE AS loses the modifier of a slice, of ARRAY(SELECT ...) and
	// of COALESCE with NULL, so later rows are not rounded. Old objects: Columns stay without it.
	TableAsLosesModifiers = fixedIn5
	// UnmatchedParenthesisIsLiteral: an unmatched closing parenthesis in a regular expression matches
	// itself. Fix: an error. Old views keep it.
	UnmatchedParenthesisIsLiteral = fixedIn5
)
