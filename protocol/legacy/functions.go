package legacy

// Calls in version 1.
const (
	// BuiltinsMissing: the functions and type names of version 2 do not exist. This is a bug rather
	// than an addition only because sessions bind with them.
	BuiltinsMissing = fixedIn2 | screened
	// JSONAggQuotesArrays: jsonb_agg and jsonb_object_agg turn an array into a string.
	JSONAggQuotesArrays = fixedIn2 | screened
	// NamedArgumentsRejected: a user-defined function cannot be called with named arguments.
	NamedArgumentsRejected = fixedIn2 | screened
	// OperatorSchemaIgnored: OPERATOR(schema.+) accepts any schema.
	OperatorSchemaIgnored = fixedIn2 | screened
	// VariadicRejected: a call cannot have a VARIADIC argument.
	VariadicRejected = fixedIn2 | screened
	// WindowListsUnordered: string_agg and array_agg over a window ignore its order.
	WindowListsUnordered = fixedIn2 | screened
)

// Built-in functions.
const (
	// ASCIICaseMapping: case mapping and character classes know only ASCII letters.
	ASCIICaseMapping = fixedIn3
	// DirectArgumentsUnchecked: the direct argument of a hypothetical-set aggregate may be volatile,
	// or be omitted by a grouping set.
	DirectArgumentsUnchecked = fixedIn3
	// DistinctJSONAggSortsAsJSON: jsonb_agg(DISTINCT x) compares and sorts x after converting it.
	DistinctJSONAggSortsAsJSON = fixedIn3
	// FlinkNamesUnknown: Flink's functions and types do not exist. Sessions bind without this bug,
	// in order to say which version they need.
	FlinkNamesUnknown = fixedIn3 | screened
	// HypotheticalIgnoresUsing: rank(v) WITHIN GROUP (ORDER BY x USING >) sorts in ascending order.
	HypotheticalIgnoresUsing = fixedIn3 | screened
	// InexactFunctions: the functions that have a variant "exact." differ from PostgreSQL, as when
	// to_char does not pad a fraction, or to_jsonb drops trailing zeros.
	InexactFunctions = fixedIn3
	// TypeofSaysText: pg_typeof calls every type that is stored as text "text".
	TypeofSaysText = fixedIn3
	// WeeksBeginOnThursday: windows of whole weeks are aligned with 1970-01-01.
	WeeksBeginOnThursday = fixedIn3
	// WrongOverloads: some calls take an overload that PostgreSQL lacks: substr reads a literal as
	// a pattern, bit_length measures a bit string's text, and |/ returns a numeric.
	WrongOverloads = fixedIn3
)

// User-defined functions.
const (
	// BuiltinHidesUserFunction: a call takes a built-in function even if it names the schema of a
	// user-defined one, or matches that one better.
	BuiltinHidesUserFunction = fixedIn3
	// OverloadsResolvedByKind: overload resolution ignores the names of arguments, and does not tell
	// apart the types that are stored as text.
	OverloadsResolvedByKind = fixedIn3
	// QualifiedCallIgnoresClauses: FILTER, OVER and DISTINCT are ignored in schema.function(...).
	QualifiedCallIgnoresClauses = fixedIn3
	// SetOfIgnoresModifiers: a table function that returns SETOF a relation does not round or
	// validate its results by the type modifiers of that relation's columns.
	SetOfIgnoresModifiers = fixedIn4
	// VolatileBodyUnnoticed: a call of a function with a volatile body does not count as volatile.
	VolatileBodyUnnoticed = fixedIn3
)

// Volatile functions.
const (
	// VolatileCalledBeforeSort: a volatile sort key makes the select list's calls precede the sort.
	VolatileCalledBeforeSort = fixedIn3 | rowOrder
	// VolatileEvaluatedTwice: a volatile operand, FILTER or subquery is evaluated for each use.
	VolatileEvaluatedTwice = fixedIn3 | rowOrder
	// VolatileJoinConditions: a volatile condition can become part of a join, which does not evaluate
	// it for each pair of rows.
	VolatileJoinConditions = fixedIn3 | rowOrder
)
