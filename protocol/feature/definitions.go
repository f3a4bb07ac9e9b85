package feature

// Tables, indexes and privileges.
const (
	// AlterTable: ALTER TABLE can do more than add columns.
	AlterTable Since = 2
	// KeylessTables: a table needs no primary key.
	KeylessTables Since = 2
	// Constraints: tables have unique constraints, unique indexes and foreign keys, and named keys.
	Constraints Since = 2
	// Sequences: there are sequences, and serial and identity columns.
	Sequences Since = 2
	// GeneratedColumns: a table can have generated columns.
	GeneratedColumns Since = 2
	// TableLike: a column list can contain LIKE.
	TableLike Since = 2
	// IndexClauses: an index can have WHERE, INCLUDE and operator classes.
	IndexClauses Since = 2
	// PrivilegesByKind: the privileges of a relation depend on its kind, and include REFERENCES and
	// USAGE.
	PrivilegesByKind Since = 2
	// BulkGrants: GRANT can name all tables in a schema, and change more privileges at once.
	BulkGrants Since = 2
	// ExpressionIndexes: an index can have expressions as its keys.
	ExpressionIndexes Since = 3
	// UniqueViewIndexes: a materialized view can have a unique index that includes its key.
	UniqueViewIndexes Since = 3
	// StorageParameters: PostgreSQL's storage parameters and clauses are validated and ignored.
	// Options cannot be repeated, have an unknown namespace, or have values in RESET.
	StorageParameters Since = 3
	// Exclusions: a table can have EXCLUDE constraints.
	Exclusions Since = 4
	// KeyChangesStorage: ADD PRIMARY KEY rewrites a table by that key, and DROP CONSTRAINT accepts the
	// key by which a table is stored.
	// Old objects: A table keeps its row numbers until its key is dropped and added again.
	KeyChangesStorage Since = 5
)

// Streams and views.
const (
	// GeneratedStreamColumns: a stream can have generated columns.
	GeneratedStreamColumns Since = 3
	// IdleTimeout: a stream can have the option idle_timeout.
	IdleTimeout Since = 3
	// AlterWatermark: ALTER STREAM can set and advance a watermark.
	AlterWatermark Since = 3
	// LargeRows: a new stream accepts larger rows. Old objects: A stream keeps the limits of 64 KiB
	// for a row and 32,768 elements for an array. Create a new one for larger rows.
	LargeRows Since = 3
	// LongKeys: a row of a new view may have a key of any length. Old objects: A materialized view
	// omits a row with a key over 1 KiB or a value over 64 KiB, and lists it in <view>_errors.
	LongKeys Since = 3
	// OnError: a materialized view has the option on_error, which ALTER can change.
	OnError Since = 3
	// ViewRebuilds: replacing a plain view replaces each materialized view whose plan it changes, in
	// dependency order, by its own text.
	ViewRebuilds Since = 3
)

// User-defined functions.
const (
	// ArrayParameters: a function can take and return arrays.
	ArrayParameters Since = 2
	// FunctionDependencies: a definition depends on the functions that it calls, and follows when they
	// are replaced or renamed. Old objects: A definition keeps the body that a function had when it
	// was created. Recreate it after replacing the function.
	FunctionDependencies Since = 3
)
