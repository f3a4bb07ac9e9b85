package feature

// Version 4.
const (
	// Routines: there are procedures, DO blocks, and functions in PL/pgSQL or with SQL statements.
	Routines Since = 4
	// Triggers: a table can have triggers.
	Triggers Since = 4
	// UserTypes: there are composite types and domains, and the name of a relation is a type.
	UserTypes Since = 4
)
