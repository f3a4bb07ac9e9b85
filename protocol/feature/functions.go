package feature

// Expressions and calls.
const (
	// VolatileFunctions: there are random, gen_random_uuid and the functions of sequences.
	VolatileFunctions Since = 2
	// CalendarWindows: a tumbling window can be months or local days long, and have a time zone.
	CalendarWindows Since = 3
	// ClockFunctions: there is clock_timestamp, and current_timestamp and its relatives take a
	// precision.
	ClockFunctions Since = 3
	// Collations: COLLATE gives a text value or a column a collation. An explicit default collation
	// overrides those of other operands, and set-returning functions pass "C" on.
	Collations Since = 3
	// CTID: tables have the column ctid, of the type tid.
	CTID Since = 3
	// CurrentUser: writes and definitions can read current_user.
	CurrentUser Since = 3
	// ExtendedArguments: regular expressions have lookaround, JSON paths datetime(), and time zones
	// POSIX rules and abbreviations whose offset changes. There are the _tz functions of JSON paths,
	// and set-returning functions take named arguments.
	ExtendedArguments Since = 4
	// FunctionCasts: a cast can be written as a call, such as date(x).
	FunctionCasts Since = 3
	// FunctionKinds: a user-defined function can be an aggregate or a table function. A statement that
	// would drop an object which a table function names is rejected. Its volatile parts are evaluated
	// for each outer row if any argument refers to that row.
	FunctionKinds Since = 3
	// HostFunction: host returns the address of an inet or cidr.
	HostFunction Since = 3
	// LargeValues: a write may compute larger values and arrays, and a set-returning function is
	// limited only by the work and bytes of its rows. Old objects: In materialized views, counts of
	// 2^63 rows wrap around, and RANGE frames and time_weighted_avg are wrong over infinite times,
	// dates after the year 294246, or spans of more than 292,000 years.
	LargeValues Since = 3
	// ManyRelations: a statement may have 1,024 relations and 1,024 subqueries instead of 64, and its
	// subqueries may duplicate 65,536 plan nodes instead of 4,096.
	ManyRelations Since = 3
	// NowInHaving: a temporal filter can be in HAVING.
	NowInHaving Since = 3
	// ParameterDefaults: a parameter of a user-defined function can have a default.
	ParameterDefaults Since = 3
	// StoredBindings: a definition records the object that each name in its text resolved to.
	// Old objects: After a rename, the printed query of a view can be wrong. A proving node can also
	// withhold the counts of failed rows of the views that it reads. Replace the view, or prove those
	// too.
	StoredBindings Since = 3
	// ExtensionFunctions: there are digest, hmac, gen_random_bytes and most functions of uuid-ossp,
	// also behind the name of a schema.
	ExtensionFunctions Since = 5
)
