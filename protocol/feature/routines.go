package feature

// Routines and types. See docs/spec/routines.md and docs/spec/calls.md.
const (
	// Routines: there are procedures, DO blocks, and functions in PL/pgSQL or with SQL statements.
	// Old objects: A history lacks the column weir_call.
	Routines Since = 4
	// Triggers: a table can have triggers.
	Triggers Since = 4
	// UserTypes: there are composite types and domains, and the name of a relation is a type.
	UserTypes Since = 4
	// CharArrayVariables: a variable of a routine can be an array of char(n).
	CharArrayVariables Since = 5
	// DynamicExecute: PL/pgSQL has EXECUTE. Old objects: In a routine, it fails with 0A000 until the
	// routine is replaced.
	DynamicExecute Since = 5
	// RegclassInRoutines: a routine can have variables and parameters of type regclass, cast to that,
	// regnamespace, regrole and regtype, and call to_regclass and its relatives.
	RegclassInRoutines Since = 5
	// SettingsInRoutines: a routine can change custom settings with set_config, SET and a SET clause.
	SettingsInRoutines Since = 5
	// CatalogsInRoutines: a routine can test in the system catalogs whether an object or a role
	// exists, and can have variables of the types name and oid.
	CatalogsInRoutines Since = 5
	// RolesInDo: a DO block can create, alter, grant and drop roles.
	RolesInDo Since = 5
	// ScalarAndSetOverloads: a scalar function or a procedure can share its name with a function
	// that returns a set.
	ScalarAndSetOverloads Since = 5
	// CutNames: a name of more than 63 bytes is cut, where it was rejected with 42622.
	CutNames Since = 5
	// IdleGrants: a grant to a predefined role of PostgreSQL, or of a built-in function, is skipped.
	IdleGrants Since = 5
	// LateComputations: materialized views, checks and generated columns can call a function that has
	// domains, rows, or queries over its arguments. Old objects: If such a function calls others,
	// replace it first.
	LateComputations Since = 5
)
