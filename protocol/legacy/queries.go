package legacy

// FROM.
const (
	// AliasCountsHiddenColumns: the column list of an alias also renames dropped and hidden columns.
	AliasCountsHiddenColumns = fixedIn3
	// AliasRenamesValue: the alias of a function such as jsonb_array_elements renames its column
	// value.
	AliasRenamesValue = fixedIn3
	// BadNamesPanic: too many column aliases for a join, and a whole row as the time of a window, are
	// internal errors. Fix: both are rejected, the aliases with 42P10.
	BadNamesPanic = fixedIn3
	// UsingKeepsOneType: a column that USING merges has the type of one side, and not their common
	// type. Fix: an inner join takes a numeric from the side without a modifier. Old views keep it.
	UsingKeepsOneType = fixedIn3
	// RecordFieldsLoseJSON: jsonb_to_record reads its fields with -> and ->>, which loses the quotes
	// of a string for json, and does not reject a value that is too long (22001).
	RecordFieldsLoseJSON = fixedIn3
	// ColumnListIgnoresCollation: COLLATE in a column definition list is ignored. Fix: an error.
	ColumnListIgnoresCollation = fixedIn3
	// PlainViewHidesVolatility: a materialized view can call volatile functions through a plain view.
	PlainViewHidesVolatility = fixedIn3
	// InlinedViewReadsOldSchema: an inlined view reads a stream under the schema version that it was
	// created with.
	InlinedViewReadsOldSchema = fixedIn3
	// AsofComputedKeysFail: UPDATE and DELETE fail on an as-of join with computed keys.
	AsofComputedKeysFail = fixedIn3
	// TemporalJoinPicksAnyVersion: among versions with one time, a temporal join does not take the
	// last, and it accepts a view that keeps one version for each key. Old views keep it.
	TemporalJoinPicksAnyVersion = fixedIn3
)

// Windows and row patterns.
const (
	// WindowCallSyntaxIgnored: DISTINCT, FILTER and the like are ignored in TUMBLE and its relatives,
	// and in the functions of row patterns, and so is an argument of CLASSIFIER. Fix: an error.
	WindowCallSyntaxIgnored = fixedIn3
	// UnboundedIntervals: a window's size, a watermark's delay or WITHIN can be so long that times
	// overflow. Fix: at most 100,000,000 days.
	UnboundedIntervals = fixedIn3
	// SessionIgnoresRowKey: a whole row as the key of a session is ignored. Fix: an error.
	SessionIgnoresRowKey = fixedIn3
	// PatternAfterAliasIgnored: MATCH_RECOGNIZE is ignored after an alias.
	PatternAfterAliasIgnored = fixedIn3
	// PatternIgnoresAliases: the outputs of MATCH_RECOGNIZE do not have the column aliases of its
	// input.
	PatternIgnoresAliases = fixedIn3
	// MatchNumberInDefine: DEFINE accepts MATCH_NUMBER(), which has no value yet.
	MatchNumberInDefine = fixedIn3
	// NavigationModifiesTree: binding PREV(FIRST(x)) destroys the syntax tree, so that it is misread
	// if it is bound again.
	NavigationModifiesTree = fixedIn3
)

// EMIT ON WINDOW CLOSE.
const (
	// EmitGroupsByAnyEnd: grouping by the start of a window adds its end, even if the start does not
	// determine it.
	EmitGroupsByAnyEnd = fixedIn3
	// EmitByNullableTime: groups are emitted by a time that an outer join makes NULL, so that some
	// never are. Fix: such a view is rejected. Old views keep it.
	EmitByNullableTime = fixedIn3
	// EmitIgnoresWatermarkReach: a view records watermarks that do not reach it, does not pass on that
	// of a window's start, and is accepted even if it can never emit. Old views keep it.
	EmitIgnoresWatermarkReach = fixedIn3
)

// Grouping, sorting and subqueries.
const (
	// GroupingSetsMergeOutputs: a grouping set makes NULL every output that equals one that it omits.
	// Old views keep it.
	GroupingSetsMergeOutputs = fixedIn3
	// AddedKeyDeterminesNothing: grouping by a primary key that ALTER TABLE added does not allow the
	// other columns.
	AddedKeyDeterminesNothing = fixedIn3
	// TiesIgnoreArrival: window functions that ignore peers order ties in processing time by their
	// values, and not by arrival.
	TiesIgnoreArrival = fixedIn3
	// SortKeyInParenthesesMisread: ORDER BY (1) and ORDER BY (name) do not refer to an output. Old
	// views keep it.
	SortKeyInParenthesesMisread = fixedIn3
	// DistinctOnAfterSets: DISTINCT ON keeps only one row of a set-returning function. Fix: with ORDER
	// BY, it precedes those that it does not depend on. Old views keep it.
	DistinctOnAfterSets = fixedIn3
	// RecursionDropsBranch: a branch of a recursive term that does not read the recursion is added
	// once, and not in every round. Fix: 0A000.
	RecursionDropsBranch = fixedIn3
	// UnionIgnoresClauses: FOR UPDATE and INTO are ignored on a set operation.
	UnionIgnoresClauses = fixedIn2
	// UnionSkipsRounding: a chain of UNION casts all branches directly to their common type, and not
	// in pairs from the left.
	UnionSkipsRounding = fixedIn3
	// InSubqueryLeavesUntyped: an untyped operand of IN (SELECT ...) does not take the type of the
	// subquery's column.
	InSubqueryLeavesUntyped = fixedIn2
	// SubqueryLeftOfInFails: in VALUES, a subquery on the left of IN or ANY cannot be planned.
	SubqueryLeftOfInFails = fixedIn3
)
