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
	// DynamicExecute: PL/pgSQL has EXECUTE. Old objects: In a routine, it fails with 0A000 until the
	// routine is replaced.
	DynamicExecute Since = 5
	// RegclassInRoutines: a routine can cast to regclass and call to_regclass.
	RegclassInRoutines Since = 5
	// LateComputations: materialized views, checks and generated columns can call a function that has
	// domains, rows, or queries over its arguments. Old objects: If such a function calls others,
	// replace it first.
	LateComputations Since = 5
)
