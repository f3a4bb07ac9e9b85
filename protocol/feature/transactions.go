package feature

// Transactions and their operations. See docs/spec/header.md.
const (
	// LargeBodies: a transaction may have 16,384 operations, and a longer header.
	LargeBodies Since = 2
	// PackedStatements: the SQL texts of a transaction may be compressed together.
	PackedStatements Since = 2
	// ConflictDetection: a transaction carries the digests of the results that its session has seen,
	// and the time at which it began.
	ConflictDetection Since = 2
	// MixedTransactions: one transaction can have both DDL and data changes.
	MixedTransactions Since = 2
	// Savepoints: a transaction can carry savepoints, and the statements that were rolled back.
	Savepoints Since = 2
	// TemporaryTables: a session can have tables of its own.
	TemporaryTables Since = 2
	// Loads: rows can be staged in several transactions, and then attached to a table.
	Loads Since = 2
	// Notifications: a transaction can notify the sessions that listen on a channel.
	Notifications Since = 2
	// AdvisoryLocks: a transaction can take and release locks that hold on all nodes.
	AdvisoryLocks Since = 2
	// Jobs: validators execute a statement that is too large for one block in steps.
	Jobs Since = 3
	// WatermarkHolds: an Append can hold back the watermark of its producer.
	WatermarkHolds Since = 3
	// InfiniteTimes: dates and timestamps can be infinite.
	InfiniteTimes Since = 3
	// Groups: one signed transaction can carry statements that commit or fail separately.
	Groups Since = 4
	// Templates: statements that differ only in their literals are bound once in a block.
	Templates Since = 4
	// PointLookups: a statement finds a row by its key or a unique index without building a circuit.
	PointLookups Since = 4
	// SnapshotChecks: the state records when each table last had a row updated or deleted, so that
	// REPEATABLE READ also detects the changes that leave a row's values as they were.
	SnapshotChecks Since = 5
)
