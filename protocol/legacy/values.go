package legacy

// Types, literals and casts.
const (
	// ArraysHaveOneDimension: nested constructors, several subscripts and array_agg of arrays fail.
	ArraysHaveOneDimension = fixedIn2
	// DeclaredTypesMissing: json, char(n), timestamp(n) and the text-backed types are rejected, and
	// varchar(n) is text with a CHECK constraint.
	DeclaredTypesMissing = fixedIn2
	// JSONBRoundsNumbers: jsonb rounds or rejects a number that does not fit a numeric. Old views keep
	// it.
	JSONBRoundsNumbers = fixedIn2
	// WideLiteralsRejected: a literal that does not fit a numeric, such as 1e40, is an error, even
	// where it would become a float.
	WideLiteralsRejected = fixedIn2
)

// Literals, numbers and times.
const (
	// AssignedConstantsUnchecked: an invalid constant for a column is an error only if a row changes.
	// Fix: UPDATE, MERGE, ON CONFLICT, INSERT ... SELECT and ALTER ... USING evaluate it while
	// binding, and an error of class 22 rejects the statement.
	AssignedConstantsUnchecked = fixedIn3
	// ComparedLiteralIsCut: a literal is rounded or cut to the modifier of what it is compared with.
	// Old views keep it.
	ComparedLiteralIsCut = fixedIn3
	// GroupingNormalisesValues: GROUP BY, DISTINCT and views without a key return 12.5 for 12.50, and
	// 1 mon 15 days for 45 days. A subquery in ON does not tell such values apart. Old views keep it.
	// Old objects: Replacing a view rebuilds the views that read it, instead of passing them the
	// difference. That needs FROM RETAINED if their inputs have lost rows, and can fail with 55000 for
	// another role's view.
	GroupingNormalisesValues = fixedIn3
	// InListKeepsTypes: the items of an IN list that read no column do not count as constants, and a
	// literal among times or floats does not take their common type.
	InListKeepsTypes = fixedIn3
	// IntervalFieldsIgnored: the fields of a type such as INTERVAL DAY are accepted and ignored.
	// Fix: an error if the type drops fields. Old views keep it.
	IntervalFieldsIgnored = fixedIn3
	// MergedLiteralIsRounded: CASE, COALESCE and UNION round a literal to the scale of a numeric(p, s)
	// in another branch. Old views keep it.
	MergedLiteralIsRounded = fixedIn3
	// MinIntegerIsBigint: the literal -2147483648 is a bigint.
	MinIntegerIsBigint = fixedIn3
	// NegativeZeroLiteral: the literal -0.0 keeps its sign when it is cast to a float.
	NegativeZeroLiteral = fixedIn3
	// NullifKeepsType: NULLIF has the type that its first operand had before the comparison, so that x
	// / NULLIF(n, 0.0) divides integers. Old views keep it.
	NullifKeepsType = fixedIn3
	// ParameterSkipsModifier: the first use of a parameter is not cast to its numeric(p, s).
	// Test: stream/sql/bind.TestFirstUseOfParameterIsCast.
	ParameterSkipsModifier = fixedIn3
	// ParenthesesHideOperands: ARRAY[...] in parentheses does not take the type of its cast, and
	// a literal in parentheses does not take a minus sign.
	ParenthesesHideOperands = fixedIn3
	// PercentTypeIgnored: %TYPE after the name of a type is ignored. Fix: an error.
	PercentTypeIgnored = fixedIn3
	// RowInListComparedWhole: an IN list that mixes row constructors with other records takes NULL
	// fields for equal.
	RowInListComparedWhole = fixedIn3
	// TimestampTiesRoundUp: timestamp(n) rounds a tie between 1970 and 2000 up instead of down. Old
	// views keep it.
	TimestampTiesRoundUp = fixedIn3
	// WideLiteralsLoseDigits: arithmetic on a literal such as 1e40, and its text, use a float.
	// Fix: such arithmetic is 22003.
	WideLiteralsLoseDigits = fixedIn3
)

// char(n) and varchar.
const (
	// CharBecomesText: the results of expressions, aggregates and functions on char(n) are text, so
	// trailing spaces count when they are compared, and the text of an array or row lacks them. Old
	// views keep it.
	CharBecomesText = fixedIn3
	// CharCastKeepsText: a cast to "char" or name does not truncate. Old views keep it.
	CharCastKeepsText = fixedIn3
	// CharLosesPadding: LIKE, concat, JSON and casts see a char(n) without its trailing spaces. Old
	// views keep it.
	CharLosesPadding = fixedIn3
	// DistinctFromCountsSpaces: IS DISTINCT FROM compares a char(n) with a literal's trailing spaces.
	DistinctFromCountsSpaces = fixedIn3
	// TypesLoseDeclaredNames: varchar[] becomes text[], timestamp(6) becomes timestamp, and a query
	// returns a cast to varchar as text. pg_typeof calls them so, an untyped literal text, and an
	// array of any type that is stored as text text[]. Fix: a replaced plain view keeps a column's
	// type if only the precision 6 is new. Old objects: Replacing a view with a cast to timestamp(6)
	// fails with 2BP01 if other views read the column. Replace them by their own texts in the same
	// transaction.
	TypesLoseDeclaredNames = fixedIn4
	// VarcharBecomesText: the trailing spaces of a varchar count when it is compared with a char(n).
	// Fix: a column records that it is a varchar. Two or more char constants in the IN list of a
	// varchar become text. Old views keep it.
	VarcharBecomesText = fixedIn3
)

// Arrays.
const (
	// ArrayAssignmentTruncates: an element that is too long for its column is cut instead of rejected.
	ArrayAssignmentTruncates = fixedIn3
	// ArrayCastsSkipElements: a cast to an array does not apply the modifier of its elements. One to
	// jsonb[], or from char(n)[] to bytea[], does not parse their text. Old views keep it.
	ArrayCastsSkipElements = fixedIn3
	// ArrayOperandsNotNormalised: a literal that is compared with char(n) or text-backed elements is
	// compared as it is written.
	ArrayOperandsNotNormalised = fixedIn3
	// ArrayOrderIgnoresBounds: arrays with equal elements are not sorted by their lower bounds. Old
	// views keep it.
	ArrayOrderIgnoresBounds = fixedIn3
)

// json, jsonb and the text-backed types.
const (
	// BoxCastReadsText: a box that is cast to a polygon has two corners. Fix: 0A000.
	BoxCastReadsText = fixedIn3
	// JSONBLosesZeros: jsonb drops the trailing zeros of numbers. Old views keep it.
	JSONBLosesZeros = fixedIn3
	// JSONIsJSONB: the json functions and operators are those of jsonb, which reorder keys. Old views
	// keep it.
	JSONIsJSONB = fixedIn3
	// NetworkTypesActAsText: inet and cidr are compared, assigned and cast by their stored text, so a
	// cast of inet[] to text[] adds no prefix lengths. Old views keep it.
	NetworkTypesActAsText = fixedIn3
	// TextBackedBecomesText: unnest and array functions turn json and the text-backed types into text,
	// and CASE and COALESCE do not find their common type. Old views keep it.
	TextBackedBecomesText = fixedIn3
	// TextBackedSortsAsText: <, greatest and their relatives order text-backed values by their text.
	// Old views keep it.
	TextBackedSortsAsText = fixedIn3
)

// Enums.
const (
	// EnumArrayNeedsBareName: the type schema.enum[] does not exist.
	EnumArrayNeedsBareName = fixedIn3
	// EnumHidesBuiltinType: an enum takes precedence over a built-in type of the same name.
	EnumHidesBuiltinType = fixedIn3
	// EnumLabelsUnchecked: an array of enums can have elements that are not labels. Fix: casts and
	// functions check them (22P02). A wrong label in an Append, or in an array of a Change, rejects
	// the transaction.
	EnumLabelsUnchecked = fixedIn3
	// EnumsSortAsText: enums sort as text everywhere but in ORDER BY and comparisons, as in max, a
	// window's order or a row pattern. Old views keep it.
	EnumsSortAsText = fixedIn3
	// ViewsCannotListLabels: a view can neither order an enum nor cast to one.
	ViewsCannotListLabels = fixedIn3
)
