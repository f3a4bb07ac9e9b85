package feature

// Migrations of large tables.
const (
	// JobScripts: one job can execute several statements on a table.
	JobScripts Since = 4
	// NullColumnConstraints: a key or a foreign key on a new column that is NULL in all rows needs no
	// validation, so it can be added to a large table with that column, and in any transaction.
	NullColumnConstraints Since = 4
	// NotValid: ADD CONSTRAINT ... NOT VALID leaves the existing rows to VALIDATE CONSTRAINT.
	NotValid Since = 4
)
