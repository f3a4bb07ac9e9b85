package protocol

import "fmt"

// This release executes the protocol versions First to Newest. Those up to Stable are frozen. While
// Drafted is a draft, its rules change between releases, and a release cannot open a network that
// uses another draft.
const (
	First   uint32 = 1
	Stable  uint32 = 3
	Drafted uint32 = 3
	Draft   uint32 = 0 // draft number of Drafted; 0 once it is frozen
)

// Rules lists the features of a protocol version.
type Rules struct {
	Version uint32
	// PackedBodies: a payload may be compressed as a Zstandard frame, and may use row format 2. The
	// uncompressed sizes of a transaction and of a block are limited.
	PackedBodies bool
	// CountedParameters: the stored parameters are preceded by their count, so that more can be added.
	CountedParameters bool
	// Storage: definitions have storage ids, which identify the units that hold their rows.
	Storage bool
	// LateRows: streams include their late rows.
	LateRows bool
	// Names: the catalog unit has keys that map names to ids, in addition to the definitions.
	Names bool
	// PlanCodec is the version of the encoding of plans in views and proof files.
	PlanCodec uint32
	// BoundedState: a view whose state exceeds the parameter view_entries is suspended.
	BoundedState bool
	// LargeStates: a row that enters an operator with more than ten million entries counts as eight
	// rows.
	LargeStates bool
	// WholeAppends: an Append can be marked as whole, so that one invalid row rejects the transaction.
	WholeAppends bool
	// IdleCheckpoints: a checkpoint is taken at most idle_blocks blocks after the previous one.
	IdleCheckpoints bool
	// WideRows: a row costs one more unit of work for each full KiB of its size.
	WideRows bool
	// JudgedSteps: a view that exceeds its budget is suspended after that step, not at the end of the
	// block.
	JudgedSteps bool
	// CallWork: function calls are metered, and a view's step is aborted as soon as the view, or all
	// views in the block together, exceed their budget.
	CallWork bool
	// Exact: statements behave as in PostgreSQL 15 where version 1 has a known bug, such as three-part
	// names and float literals. sql.Options.Former preserves the old behaviour.
	Exact bool
	// LargeBodies: a transaction may have 16,384 operations, and a longer header.
	LargeBodies bool
	// DeclaredWork: a transaction with SQL declares its maximum work, which counts towards its block's
	// limit. Block proposals take transactions from the roles in turn.
	DeclaredWork bool
	// Successors: a view whose query is replaced keeps running the old query until the new one has
	// been backfilled.
	Successors bool
	// Members: the network has system tables. Organisations, keys and validators are changed by SQL
	// and by votes. Only its owner can drop, alter or suspend a relation.
	Members bool
	// Schemas: relations belong to schemas, and statements are bound with a search path.
	Schemas bool
	// OldHeaders: a checkpoint contains the peaks of a Merkle mountain range over all header hashes.
	OldHeaders bool
	// ReadRights: GRANT SELECT is stored, and enforced for the relations that statements read.
	ReadRights bool
	// Programs: statements and transactions work as PostgreSQL clients expect. A transaction carries
	// result digests for conflict detection, and can mix DDL with data changes. There are tables
	// without a primary key, constraints, sequences and everything else that sql.Options.Programs
	// enables.
	Programs bool

	// The features below belong to version 3.

	// JoinsInWrites: UPDATE ... FROM and DELETE ... USING apply the conditions of their joins.
	JoinsInWrites bool
	// MeteredPlanning: parsing, binding, rewriting and compiling a statement count as its work.
	MeteredPlanning bool
	// MeteredPatterns: every step of a MATCH_RECOGNIZE search counts as work, and its aggregates are
	// incremental.
	MeteredPatterns bool
	// MeteredExecution: constraint checks, index entries, skipped rows and rows that enter through
	// temporal filters count as work, and a block has a byte budget.
	MeteredExecution bool
	// StagedReads: a statement reads streams and histories under the definitions that earlier
	// statements of its transaction gave them.
	StagedReads bool
	// BudgetsByUse: idle views reserve no work, so only the parameter views limits their number.
	BudgetsByUse bool
	// ViewRights: a view is readable only by those who can read its inputs, keeps its grants when it
	// is replaced, and is suspended when its owner loses SELECT on an input.
	ViewRights bool
	// VotedSuspensions: only a vote can restart a view that a vote has suspended.
	VotedSuspensions bool
	// SafeParameters: no accepted parameter value can prevent the vote that would undo it.
	SafeParameters bool
	// RowOrder: rows keep the order of VALUES, set-returning functions and ordered subqueries, and
	// a WITH query with volatile functions is evaluated once.
	RowOrder bool
	// EnumOrder: enums sort in the order of their labels everywhere, and signed rows can hold no
	// other text in a stream's enum column or in an array of enums.
	EnumOrder bool
	// SessionZones: a statement carries its session's time zone and date style, and times can be
	// infinite.
	SessionZones bool
	// Unicode: case mapping and character classes follow the pinned Unicode tables.
	Unicode bool
	// ExactValues: grouping and keys preserve values, json preserves its text, and jsonb its trailing
	// zeros.
	ExactValues bool
	// LongKeys: a row of a view may have a key of any length.
	LongKeys bool
	// CompleteViews: views report the rows that they omit, are not rebuilt from inputs whose rows have
	// expired, and follow renames and replaced functions.
	CompleteViews bool
	// Histories: a history has one version for each transaction, with its signer, and writes can
	// read current_user.
	Histories bool
	// Corrections: the owner of a stream can retract a row.
	Corrections bool
	// EventTime: a row is late only for a window that has been emitted, and watermarks can be
	// advanced.
	EventTime bool
	// StrictStatements: no clause is ignored, and writes and ALTER TABLE are validated as PostgreSQL
	// does.
	StrictStatements bool
	// MoreDML: there are MERGE, assignments to subscripts, ctid and function-style casts.
	MoreDML bool
	// MoreDDL: there are indexes on expressions and storage options, and a plain view can be replaced
	// while materialized views read it.
	MoreDDL bool
	// FlinkSQL: statements may use the syntax, types and functions of Flink SQL.
	FlinkSQL bool
	// Models: there are models, which are imported or trained, and functions that evaluate them.
	Models bool
	// Modules: functions can be written in WebAssembly, if the parameter wasm allows it.
	Modules bool
	// MoreFunctions: users can define aggregates and table functions, and defaults for parameters.
	MoreFunctions bool
	// LargeChanges: validators execute a statement that is too large for one block in steps, and a
	// load records the key that began it.
	LargeChanges bool
	// Forecasts: there are aggregates and window functions for regression, smoothing and anomalies.
	Forecasts bool
	// Lineage: a stream with the option lineage keeps the signing key and header of each batch.
	Lineage bool
	// AccessPaths: keys and indexes serve lists, OR, prefixes, joins, min, max and backward order, and
	// UPDATE and DELETE read only ranges of the key.
	AccessPaths bool
	// LargeValues: values, rows, arrays and statements may be larger, and a set-returning function is
	// limited only by the work and bytes of its rows.
	LargeValues bool
	// Links: a stream or a table can import the proven rows of views in other networks.
	Links bool
	// Policies: a policy restricts a role to its own rows, which can be proven in a blinded tree.
	Policies bool
	// BoundedLeaves: a leaf of a tree is limited in bytes, so that a write does not copy long rows
	// that it is not charged for. Copied pages count as work, and towards the next checkpoint.
	BoundedLeaves bool
	// FairElections: power is capped for each organisation instead of each validator. A member
	// cannot escape slashing, keep validators out, or make its own removal fail.
	FairElections bool
}

// For returns the rules of a version that Known accepts.
func For(version uint32) Rules {
	r := Rules{Version: version, PlanCodec: 1}
	if version >= 2 {
		r.PackedBodies = true
		r.PlanCodec = 2
		r.CountedParameters = true
		r.Storage = true
		r.LateRows = true
		r.Names = true
		r.BoundedState = true
		r.LargeStates = true
		r.WholeAppends = true
		r.JudgedSteps = true
		r.WideRows = true
		r.CallWork = true
		r.IdleCheckpoints = true
		r.Exact = true
		r.LargeBodies = true
		r.DeclaredWork = true
		r.Successors = true
		r.Members = true
		r.Schemas = true
		r.OldHeaders = true
		r.ReadRights = true
		r.Programs = true
	}
	if version >= 3 {
		r.JoinsInWrites = true
		r.MeteredPlanning = true
		r.MeteredPatterns = true
		r.MeteredExecution = true
		r.StagedReads = true
		r.BudgetsByUse = true
		r.ViewRights = true
		r.VotedSuspensions = true
		r.SafeParameters = true
		r.RowOrder = true
		r.EnumOrder = true
		r.SessionZones = true
		r.Unicode = true
		r.ExactValues = true
		r.LongKeys = true
		r.CompleteViews = true
		r.Histories = true
		r.Corrections = true
		r.EventTime = true
		r.StrictStatements = true
		r.MoreDML = true
		r.MoreDDL = true
		r.FlinkSQL = true
		r.Models = true
		r.Modules = true
		r.MoreFunctions = true
		r.LargeChanges = true
		r.Forecasts = true
		r.Lineage = true
		r.AccessPaths = true
		r.LargeValues = true
		r.Links = true
		r.Policies = true
		r.BoundedLeaves = true
		r.FairElections = true
	}
	return r
}

// DraftOf returns the draft of version that this release executes, or 0 if the version is frozen.
func DraftOf(version uint32) uint32 {
	if version == Drafted {
		return Draft
	}
	return 0
}

// Unsupported is the error for a protocol version that this release cannot execute. Restarting the
// process does not help.
type Unsupported string

// Error implements error.
func (e Unsupported) Error() string { return string(e) }

// ExitCode returns the exit status of a process that fails with this error.
func (e Unsupported) ExitCode() int { return 3 }

// Known returns an Unsupported error unless this release executes the given version and draft.
func Known(version, draft uint32) error {
	switch {
	case version < First || version > Newest:
		return unsupported(
			"the network runs protocol version %d, but this release supports %d to %d: "+
				"install a release that supports it", version, First, Newest)
	case draft != DraftOf(version) && draft == 0:
		return unsupported("the network runs protocol version %d, but this release has only a draft of "+
			"it: install a newer release", version)
	case draft != DraftOf(version):
		return unsupported("the network runs draft %d of protocol version %d, which this release does "+
			"not support: install the release that the network was made with, or start a new network",
			draft, version)
	}
	return nil
}

func unsupported(format string, args ...any) error {
	return Unsupported(fmt.Sprintf(format, args...))
}
