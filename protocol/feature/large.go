package feature

// Migrations of large tables. See docs/spec/jobs.md.
const (
	// JobScripts: one job can execute several statements on a table.
	JobScripts Since = 4
	// StagedJobs: a job can stage the writes of any statements, with their triggers. A rewrite
	// can add a serial or identity column.
	StagedJobs Since = 5
	// NullColumnConstraints: an ALTER TABLE that validates no CHECK or NOT NULL reads at most 100,001
	// rows of a larger table, and validates none, if each unique constraint and foreign key that it
	// adds has a new column without a default. That excludes NULLS NOT DISTINCT, expressions, and
	// MATCH FULL on several columns.
	NullColumnConstraints Since = 4
	// NotValid: a check or foreign key that is added as NOT VALID leaves the existing rows, also when
	// they are rewritten, to VALIDATE CONSTRAINT. They still get the entries of the foreign key.
	NotValid Since = 4
)
