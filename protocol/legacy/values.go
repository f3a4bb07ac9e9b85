package legacy

// Types, literals and casts in version 1.
const (
	// ArraysHaveOneDimension: nested constructors, several subscripts and array_agg of arrays fail.
	ArraysHaveOneDimension = fixedIn2 | screened
	// DeclaredTypesMissing: json, char(n), timestamp(n) and the text-backed types are rejected, and
	// varchar(n) is text with a CHECK constraint.
	DeclaredTypesMissing = fixedIn2 | screened
	// JSONBRoundsNumbers: jsonb rounds or rejects a number that does not fit a numeric.
	JSONBRoundsNumbers = fixedIn2 | screened
	// WideLiteralsRejected: a literal that does not fit a numeric, such as 1e40, is an error.
	WideLiteralsRejected = fixedIn2 | screened
)

// Literals, numbers and times.
const (
	// AssignedConstantsUnchecked: an invalid constant in SET is an error only if a row changes.
	AssignedConstantsUnchecked = fixedIn3 | screened
	// ComparedLiteralIsCut: a literal is rounded or cut to the modifier of what it is compared with.
	ComparedLiteralIsCut = fixedIn3
	// GroupingNormalisesValues: GROUP BY and DISTINCT return 12.5 for 12.50, and 1 mon 15 days for
	// 45 days.
	GroupingNormalisesValues = fixedIn3
	// InListKeepsTypes: the items of an IN list that read no column do not take their common type.
	InListKeepsTypes = fixedIn3
	// IntervalFieldsIgnored: the fields of a type such as INTERVAL DAY are accepted and ignored.
	IntervalFieldsIgnored = fixedIn3 | screened
	// MergedLiteralIsRounded: CASE, COALESCE and UNION round a literal to the scale of a
	// numeric(p, s) in another branch.
	MergedLiteralIsRounded = fixedIn3
	// MinIntegerIsBigint: the literal -2147483648 is a bigint.
	MinIntegerIsBigint = fixedIn3
	// NegativeZeroLiteral: the literal -0.0 keeps its sign when it is cast to a float.
	NegativeZeroLiteral = fixedIn3
	// NullifKeepsType: NULLIF has the type that its first operand had before the comparison.
	NullifKeepsType = fixedIn3
	// ParameterSkipsModifier: the first use of a parameter is not cast to its numeric(p, s).
	// Test: stream/sql/bind.TestFirstUseOfParameterIsCast.
	ParameterSkipsModifier = fixedIn3 | screened
	// ParenthesesHideOperands: ARRAY[...] in parentheses does not take the type of its cast, and
	// a literal in parentheses does not take a minus sign.
	ParenthesesHideOperands = fixedIn3
	// PercentTypeIgnored: %TYPE after the name of a type is ignored.
	PercentTypeIgnored = fixedIn3 | screened
	// RowInListComparedWhole: an IN list that mixes row constructors with other records takes NULL
	// fields for equal.
	RowInListComparedWhole = fixedIn3
	// TimestampTiesRoundUp: timestamp(n) rounds a tie between 1970 and 2000 up instead of down.
	TimestampTiesRoundUp = fixedIn3
	// WideLiteralsLoseDigits: arithmetic on a literal such as 1e40, and its text, use a float.
	WideLiteralsLoseDigits = fixedIn3
)

// char(n) and varchar.
const (
	// CharBecomesText: the results of expressions, aggregates and functions on char(n) are text, so
	// trailing spaces count when they are compared.
	CharBecomesText = fixedIn3
	// CharCastKeepsText: a cast to "char" or name does not truncate.
	CharCastKeepsText = fixedIn3
	// CharLosesPadding: LIKE, concat, JSON and casts see a char(n) without its trailing spaces.
	CharLosesPadding = fixedIn3
	// DistinctFromCountsSpaces: IS DISTINCT FROM compares a char(n) with a literal's trailing spaces.
	DistinctFromCountsSpaces = fixedIn3
	// TypesLoseDeclaredNames: varchar[] becomes text[], timestamp(6) becomes timestamp, and a query
	// returns a cast to varchar as text. pg_typeof calls them so, and an untyped literal text.
	TypesLoseDeclaredNames = fixedIn4
	// VarcharBecomesText: the trailing spaces of a varchar count when it is compared with a char(n).
	VarcharBecomesText = fixedIn3
)

// Arrays.
const (
	// ArrayAssignmentTruncates: an element that is too long for its column is cut instead of rejected.
	ArrayAssignmentTruncates = fixedIn3 | screened
	// ArrayCastsSkipElements: a cast to an array does not parse its elements or apply their modifier.
	ArrayCastsSkipElements = fixedIn3
	// ArrayOperandsNotNormalised: a literal that is compared with char(n) or text-backed elements is
	// compared as it is written.
	ArrayOperandsNotNormalised = fixedIn3
	// ArrayOrderIgnoresBounds: arrays with equal elements are not sorted by their lower bounds.
	ArrayOrderIgnoresBounds = fixedIn3
)

// json, jsonb and the text-backed types.
const (
	// BoxCastReadsText: a box that is cast to a polygon has two corners.
	BoxCastReadsText = fixedIn3
	// JSONBLosesZeros: jsonb drops the trailing zeros of numbers.
	JSONBLosesZeros = fixedIn3
	// JSONIsJSONB: the json functions and operators are those of jsonb, which reorder keys.
	JSONIsJSONB = fixedIn3
	// NetworkTypesActAsText: inet and cidr are compared, assigned and cast by their stored text.
	NetworkTypesActAsText = fixedIn3
	// TextBackedBecomesText: unnest and array functions turn json and the text-backed types into text,
	// and CASE and COALESCE do not find their common type.
	TextBackedBecomesText = fixedIn3
	// TextBackedSortsAsText: <, greatest and their relatives order text-backed values by their text.
	TextBackedSortsAsText = fixedIn3
)

// Enums.
const (
	// EnumArrayNeedsBareName: the type schema.enum[] does not exist.
	EnumArrayNeedsBareName = fixedIn3 | enumOrder
	// EnumHidesBuiltinType: an enum takes precedence over a built-in type of the same name.
	EnumHidesBuiltinType = fixedIn3 | enumOrder
	// EnumLabelsUnchecked: an array of enums can have elements that are not labels.
	EnumLabelsUnchecked = fixedIn3 | enumOrder
	// EnumsSortAsText: enums sort as text everywhere but in ORDER BY and comparisons.
	EnumsSortAsText = fixedIn3 | enumOrder
	// ViewsCannotListLabels: a view can neither order an enum nor cast to one.
	ViewsCannotListLabels = fixedIn3 | enumOrder
)
