package protocol

import "fmt"

// The protocol versions that this code executes are First to Newest. Those up to Stable are frozen.
// While Drafted is a draft, its rules change from one release to the next: a network that has begun
// with another draft cannot go on.
const (
	First   uint32 = 1
	Stable  uint32 = 2
	Drafted uint32 = 3
	Draft   uint32 = 2 // of Drafted; 0 once it is frozen
)

// Rules are the features of a version.
type Rules struct {
	Version uint32
	// PackedBodies: a payload may be a Zstandard frame, and have its rows in format 2. What a body and
	// a block unpack to is bounded.
	PackedBodies bool
	// CountedParameters: in state, the parameters have their number before them, so that there can
	// be more.
	CountedParameters bool
	// Storage: definitions have storage ids, which name what holds the rows.
	Storage bool
	// LateRows: streams show their late rows.
	LateRows bool
	// Names: the catalog unit has names as keys beside the definitions.
	Names bool
	// PlanCodec is the version of the codec for the plans of views, and of evidence.
	PlanCodec uint32
	// BoundedState: a view is suspended that keeps more state than the parameter view_entries.
	BoundedState bool
	// LargeStates: a row that enters an operator with more than ten million entries counts as eight.
	LargeStates bool
	// WholeAppends: headers have Append.whole, by which one bad row refuses the body.
	WholeAppends bool
	// IdleCheckpoints: a checkpoint comes at the latest idle_blocks blocks after the last.
	IdleCheckpoints bool
	// WideRows: a row counts as one more row of work for each full KiB that it has.
	WideRows bool
	// JudgedSteps: a view that has spent its budget stops with the statement, not with the block.
	JudgedSteps bool
	// CallWork: calls of functions are work, and a step of a view stops in the midst of it once the
	// view has done too much, or all of the block have.
	CallWork bool
	// Exact: statements mean what PostgreSQL 15 makes of them where version 1 has a known fault: in
	// names of three parts, literals of floats, and whatever else sql.Options.Former keeps.
	Exact bool
	// LargeBodies: a body may have 1,024 operations, and a longer header.
	LargeBodies bool
	// DeclaredWork: a body with SQL declares the work that it may do, blocks add that up, and
	// proposals take the roles in turn.
	DeclaredWork bool
	// Successors: a view that gets another query answers by the old one until the new one is
	// filled.
	Successors bool
	// Members: the network has system tables. Organisations, their keys and validators change by
	// SQL, and by votes; nobody but its owner drops, alters or suspends a relation.
	Members bool
	// Schemas: relations have schemas, and statements are bound along a search path.
	Schemas bool
	// OldHeaders: a checkpoint has the peaks of a tree over the hashes of all headers.
	OldHeaders bool
	// ReadRights: GRANT SELECT is kept, and judged for what statements read.
	ReadRights bool
	// Programs: statements and transactions are as programs for PostgreSQL know them. A body says what
	// its sessions were shown, definitions and rows go together, and there are tables without a key,
	// constraints, sequences and whatever else sql.Options.Programs allows.
	Programs bool

	// The features below belong to version 3.

	// JoinsInWrites: UPDATE ... FROM and DELETE ... USING apply the conditions of their joins.
	JoinsInWrites bool
	// MeteredPlanning: parsing, binding, rewriting and compiling a statement count as its work.
	MeteredPlanning bool
	// MeteredPatterns: every step of a MATCH_RECOGNIZE search counts as work, and its aggregates are
	// incremental.
	MeteredPatterns bool
	// MeteredExecution: constraint checks, index entries, skipped rows and rows admitted by time count
	// as work, and a block has a budget of bytes.
	MeteredExecution bool
	// StagedReads: a statement reads streams and histories by the definitions that earlier statements
	// of its transaction gave them.
	StagedReads bool
	// BudgetsByUse: idle views take no part of the budget, so only the parameter views limits their
	// number.
	BudgetsByUse bool
	// ViewRights: a view is no more readable than its inputs, keeps its rights when it is replaced,
	// and stops when its owner loses SELECT on an input.
	ViewRights bool
	// VotedSuspensions: only a vote restarts a view that a vote has suspended.
	VotedSuspensions bool
	// SafeParameters: no accepted parameter value can lock out the vote that would undo it.
	SafeParameters bool
	// RowOrder: rows keep the order of VALUES, set-returning functions and ordered subqueries, and
	// a WITH query with volatile functions is evaluated once.
	RowOrder bool
	// EnumOrder: enums order by their labels everywhere.
	EnumOrder bool
	// SessionZones: a statement carries its session's time zone and date style, and times can be
	// infinite.
	SessionZones bool
	// Unicode: case mapping and character classes follow the pinned Unicode tables.
	Unicode bool
	// ExactValues: grouping and keys preserve values, json its text and jsonb its trailing zeros.
	ExactValues bool
	// LongKeys: a row of a view may have a key of any length.
	LongKeys bool
	// CompleteViews: views report the rows they left out, are not rebuilt from forgotten rows, and
	// follow renames and replaced functions.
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
	}
	return r
}

// DraftOf is the draft of a version that this code executes, 0 if the version is frozen.
func DraftOf(version uint32) uint32 {
	if version == Drafted {
		return Draft
	}
	return 0
}

// Unsupported is the error of rules that this code does not execute. Starting it again is of no
// use.
type Unsupported string

// Error implements error.
func (e Unsupported) Error() string { return string(e) }

// ExitCode is the exit status of a process that ends with it.
func (e Unsupported) ExitCode() int { return 3 }

// Known refuses a version, or a draft of one, that this code does not execute: the error is
// Unsupported.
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
