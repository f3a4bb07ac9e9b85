package feature

// Groups of changes that have not been given their own names yet.
const (
	// Storage: definitions have storage ids, which identify the units that hold their rows.
	Storage Since = 2
	// Names: the catalog unit has keys that map names to ids, in addition to the definitions.
	Names Since = 2
	// LargeStates: a row that enters an operator with more than ten million entries counts as eight
	// rows.
	LargeStates Since = 2
	// WideRows: a row costs one more unit of work for each full KiB of its size.
	WideRows Since = 2
	// JudgedSteps: a view that exceeds its budget is suspended after that step, not at the end of the
	// block.
	JudgedSteps Since = 2
	// CallWork: function calls are metered, and a view's step is aborted as soon as the view, or all
	// views in the block together, exceed their budget.
	CallWork Since = 2
	// OldHeaders: a checkpoint contains the peaks of a Merkle mountain range over all header hashes.
	OldHeaders Since = 2
	// Programs: statements and transactions work as PostgreSQL clients expect. A transaction carries
	// result digests for conflict detection, and can mix DDL with data changes. There are tables
	// without a primary key, constraints, sequences and everything else that sql.Options.Programs
	// enables.
	Programs Since = 2
	// MeteredPlanning: parsing, binding, rewriting and compiling a statement count as its work.
	MeteredPlanning Since = 3
	// MeteredPatterns: every step of a MATCH_RECOGNIZE search counts as work, and its aggregates are
	// incremental.
	MeteredPatterns Since = 3
	// MeteredExecution: constraint checks, index entries, skipped rows and rows that enter through
	// temporal filters count as work, and a block has a byte budget.
	MeteredExecution Since = 3
	// StagedReads: a statement reads streams and histories under the definitions that earlier
	// statements of its transaction gave them.
	StagedReads Since = 3
	// BudgetsByUse: idle views reserve no work, so only the parameter views limits their number.
	BudgetsByUse Since = 3
	// ViewRights: a view is readable only by those who can read its inputs, keeps its grants when it
	// is replaced, and is suspended when its owner loses SELECT on an input.
	ViewRights Since = 3
	// VotedSuspensions: only a vote can restart a view that a vote has suspended.
	VotedSuspensions Since = 3
	// SafeParameters: no accepted parameter value can prevent the vote that would undo it.
	SafeParameters Since = 3
	// Unicode: case mapping and character classes follow the pinned Unicode tables.
	Unicode Since = 3
	// ExactValues: grouping and keys preserve values, json preserves its text, and jsonb its trailing
	// zeros.
	ExactValues Since = 3
	// CompleteViews: views report the rows that they omit, are not rebuilt from inputs whose rows have
	// expired, and follow renames and replaced functions.
	CompleteViews Since = 3
	// EventTime: a row is late only for a window that has been emitted, and watermarks can be
	// advanced.
	EventTime Since = 3
	// MoreDML: there are MERGE, assignments to subscripts, ctid and function-style casts.
	MoreDML Since = 3
	// MoreDDL: there are indexes on expressions and storage options, and a plain view can be replaced
	// while materialized views read it.
	MoreDDL Since = 3
	// MoreFunctions: users can define aggregates and table functions, and defaults for parameters.
	MoreFunctions Since = 3
	// LargeChanges: validators execute a statement that is too large for one block in steps, and a
	// load records the key that began it.
	LargeChanges Since = 3
	// Forecasts: there are aggregates and window functions for regression, smoothing and anomalies.
	Forecasts Since = 3
	// FairElections: power is capped for each organisation instead of each validator. A member
	// cannot escape slashing, keep validators out, or make its own removal fail.
	FairElections Since = 3
)
