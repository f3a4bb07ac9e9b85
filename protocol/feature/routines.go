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
	// RegclassInRoutines: a routine can cast to regclass and call to_regclass.
	RegclassInRoutines Since = 5
)
