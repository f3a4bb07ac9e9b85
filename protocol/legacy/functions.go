package legacy

// Calls.
const (
	// BuiltinsMissing: the functions, aggregates and type names of version 2 do not exist.
	BuiltinsMissing = fixedIn2
	// JSONAggQuotesArrays: jsonb_agg and jsonb_object_agg turn an array into a string. Old views keep
	// it.
	JSONAggQuotesArrays = fixedIn2
	// NamedArgumentsRejected: a user-defined function cannot be called with named arguments.
	NamedArgumentsRejected = fixedIn2
	// OperatorSchemaIgnored: OPERATOR(schema.+) accepts any schema.
	OperatorSchemaIgnored = fixedIn2
	// VariadicRejected: a call cannot have a VARIADIC argument.
	VariadicRejected = fixedIn2
	// WindowListsUnordered: string_agg and array_agg over a window ignore its order. Old views keep
	// it.
	WindowListsUnordered = fixedIn2
)

// Built-in functions.
const (
	// ASCIICaseMapping: upper, lower, ILIKE and regular expressions know only ASCII letters. Fix: they
	// follow Unicode 14.0.0. Old views keep it. Old objects: Constraints and functions treat only A to
	// Z as letters, drop the trailing zeros of jsonb and keep their other old results. Recreate them.
	ASCIICaseMapping = fixedIn3
	// DirectArgumentsUnchecked: the direct argument of a hypothetical-set aggregate may be volatile,
	// or be omitted by a grouping set. Fix: 0A000.
	DirectArgumentsUnchecked = fixedIn3
	// DistinctJSONAggSortsAsJSON: jsonb_agg(DISTINCT x) compares and sorts x after converting it.
	DistinctJSONAggSortsAsJSON = fixedIn3
	// FlinkNamesUnknown: Flink's functions and types do not exist.
	FlinkNamesUnknown = fixedIn3
	// HypotheticalIgnoresUsing: rank(v) WITHIN GROUP (ORDER BY x USING >) sorts in ascending order.
	// Fix: an error.
	HypotheticalIgnoresUsing = fixedIn3
	// InexactFunctions: the functions that have a variant "exact." differ from PostgreSQL: to_char
	// does not pad fractions and negative fields, to_timestamp does not round to FF1 to FF5, a time
	// format in mixed case such as Mi is a pattern, and to_jsonb drops trailing zeros. Fix: patterns
	// are in one case, except for Day, Dy, Month and Mon, and have at most one prefix. Old views keep
	// it.
	InexactFunctions = fixedIn3
	// TypeofSaysText: pg_typeof calls every type that is stored as text "text".
	TypeofSaysText = fixedIn3
	// WeeksBeginOnThursday: windows of whole weeks begin on Thursday instead of Monday. Old views keep
	// it.
	WeeksBeginOnThursday = fixedIn3
	// WrongOverloads: some calls take an overload that PostgreSQL lacks: substr reads a literal as a
	// pattern, bit_length measures a bit string's text, and |/ returns a numeric. Old views keep it.
	WrongOverloads = fixedIn3
)

// User-defined functions.
const (
	// BuiltinHidesUserFunction: a call takes a built-in function even if it names the schema of a
	// user-defined one, or matches that one better. Fix: the first takes the user's, and the second is
	// rejected.
	BuiltinHidesUserFunction = fixedIn3
	// OverloadsResolvedByKind: overload resolution ignores the names of arguments, and does not tell
	// apart the types that are stored as text.
	OverloadsResolvedByKind = fixedIn3
	// QualifiedCallIgnoresClauses: FILTER, OVER and DISTINCT are ignored in schema.function(...).
	// Fix: an error.
	QualifiedCallIgnoresClauses = fixedIn3
	// SetOfIgnoresModifiers: a table function that returns SETOF a relation does not round or validate
	// its results by the type modifiers of that relation's columns. Old objects: A function that
	// returns SETOF a relation ignores the modifiers of its columns until it is dropped and created
	// again.
	SetOfIgnoresModifiers = fixedIn4
	// VolatileBodyUnnoticed: a call of a function with a volatile body does not count as volatile.
	VolatileBodyUnnoticed = fixedIn3
)

// Volatile functions.
const (
	// VolatileCalledBeforeSort: a volatile sort key makes the select list's calls precede the sort.
	VolatileCalledBeforeSort = fixedIn3
	// VolatileEvaluatedTwice: a volatile operand, FILTER or subquery is evaluated for each use.
	// Fix: once, and a FILTER once for each row. It is 0A000 if decorrelation would evaluate it twice.
	VolatileEvaluatedTwice = fixedIn3
	// VolatileJoinConditions: a volatile condition can become part of a join, which does not evaluate
	// it for each pair of rows. Fix: it is 0A000 in an equality between joined relations, and in an
	// as-of or temporal join.
	VolatileJoinConditions = fixedIn3
)
