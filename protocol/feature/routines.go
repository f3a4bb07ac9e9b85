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
)
