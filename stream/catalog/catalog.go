package catalog

import (
	"weir/stream/value"
)

// Kind says what a relation is. The numbers are frozen: they stand in encoded definitions.
type Kind uint8

// The kinds of relations. Late, Rejected, Errors, History and OnTime belong to a stream, view or
// table (Of).
const (
	Stream    Kind = 1
	Table     Kind = 2
	View      Kind = 3
	Late      Kind = 4  // <stream>_late
	Rejected  Kind = 5  // <stream>_rejected
	Errors    Kind = 6  // <view>_errors
	History   Kind = 7  // <table>_history
	PlainView Kind = 8  // a plain view: a query that is put in place where a statement names it
	Successor Kind = 9  // the next definition of a view (Of): see SuccessorOf
	OnTime    Kind = 10 // <stream>_on_time
	Numbers   Kind = 11 // a sequence
	Enum      Kind = 12 // a type: an enum (see Labels), a composite type or a domain

	Corrections Kind = 13 // <stream>_corrections
)

// Relkind is PostgreSQL's letter for the nearest thing that it knows.
func (k Kind) Relkind() string {
	switch k {
	case View:
		return "m"
	case PlainView, Late, Rejected, Errors, History,
		OnTime, Corrections:
		return "v"
	case Numbers:
		return "S"
	default:
		return "r"
	}
}

// State is the life of a relation. Only Live relations answer.
type State uint8

// The states.
const (
	Live        State = 1
	Backfilling State = 2
	Suspended   State = 3
)

// FirstUserID is the first id of relations made by users; ids are counters, never reused.
const FirstUserID = 1024

// Column is a column of a relation.
type Column struct {
	Name    string
	Type    value.Type
	NotNull bool
	// Hidden columns stand at the end of views: the parts of the key that the query does not
	// show. SELECT * leaves them out.
	Hidden bool
	// Default is what INSERT gives a column that it does not name: bound expression bytes (expr
	// codec) over no columns, constant but for now() and what is drawn
	// (see fn.Draws). Empty: NULL.
	Default  []byte
	Identity Identity
	// Computed: GENERATED ALWAYS AS ... STORED. Default is an expression over the row, of which every
	// new row gets the value.
	Computed bool
	// Since is the schema version that added the column, 0 for one of the CREATE statement.
	Since uint32
	// Fill is the value of the column in rows of versions before Since, encoded as a row of this
	// one column. Empty: NULL.
	Fill []byte
	// Domain is the id of the domain that the column or its elements are declared with, or 0. Type is
	// then the base type. DomainDefault is set if Default is a copy of the domain's.
	Domain        uint32
	DomainDefault bool
}

// Hidden columns of a stream, in this order after its visible ones, in the stream's row space:
// weir_offset int8, weir_height int8, weir_time timestamptz, weir_producer text ("role/writer").
const (
	HiddenOffset   = 0
	HiddenHeight   = 1
	HiddenTime     = 2
	HiddenProducer = 3
	NumHidden      = 4
)

// MaxWatermarks is how many watermarks a stream may have, each on a column of its own; else 54000.
const MaxWatermarks = 8

// Watermark is WATERMARK FOR Column AS Column - DelayMicros.
type Watermark struct {
	Column      int // index of a visible timestamp or timestamptz column
	DelayMicros int64
	Global      bool // one watermark for all producers: the plain maximum
}

// Retention says which rows of a stream may be forgotten: those that are older than Micros, and
// the oldest while more than Bytes of payload are kept. 0: no bound.
type Retention struct {
	Micros int64
	Bytes  uint64
}

// Check is a CHECK constraint: its name, its SQL text and bound expression bytes (expr codec).
type Check struct {
	Name string
	SQL  string
	Expr []byte
	// NotValid is set if rows that are older than the constraint may violate it.
	NotValid bool
}

// Relation is the definition of a relation: what its definition leaf in the ledger says.
// It changes only by DDL.
type Relation struct {
	ID       uint32
	Number   uint32 // of an enum: see value.Enum
	Schema   uint32 // Public, or the id of a schema
	Name     string // lower-cased unless quoted, unique in the schema
	Kind     Kind
	Of       uint32 // Late, Rejected, Errors, History: the relation it belongs to
	Owner    string // role
	Version  uint32 // schema version, from 1
	Oldest   uint32 // the first version by which clients can still write; 0: all of them
	SQL      string // canonical text of the CREATE statement
	Columns  []Column
	Key      []int // columns of the key, in key order: primary key, derived key; empty: whole row
	Inputs   []uint32
	Uses     []uint32 // what the definition names beside Inputs, ascending: see Users
	Plan     []byte   // views: canonical plan bytes (plan codec)
	PlanHash [32]byte

	// Storage names what holds the rows of a stored relation; 0 in networks of version 1, where the
	// id does.
	Storage uint64

	AppendOnly bool // nothing is ever retracted
	// ShowsLate: a stream shows its late rows too, so that its watermarks say nothing of the rows to
	// come; <stream>_on_time has those that were on time, under the watermarks. Streams that were
	// made under version 1 of the rules show the latter themselves.
	ShowsLate bool
	Versioned bool // a table WITH (history = true): <table>_history keeps its versions
	// Frozen are the columns of a view or history that carry a watermark, ascending: no row below
	// it comes or goes any more. A stream's are those of Watermarks; that of a history is block
	// time.
	Frozen       []int
	Watermarks   []Watermark // of a stream, in written order
	Checks       []Check
	Uniques      []Unique    // of a table, beside the key that its rows are kept by
	References   []Reference // foreign keys of a table
	KeyName      string      // of the primary key by which rows are kept; "": see KeyName
	Comments     Comments    // on it and on what belongs to it, in order
	Sequence     *Sequence   // of a sequence alone
	EmitOnClose  bool
	StateEntries uint64 // a view's own bound of its state, beside view_entries; 0: none
	// Retention is how long a stream keeps its rows, and the history of a table its old versions.
	Retention Retention
	Options   Options // since version 3

	// PlanCodec and Functions are the versions of the plan codec and of the function library
	// under which Plan and Checks were bound; a binary runs exactly those it knows.
	PlanCodec, Functions uint32
}

// Status is what a relation's status leaf says; it changes as blocks are applied.
type Status struct {
	State  State
	Reason string // why suspended: stable words, no error text of libraries
	// CompleteFrom says from where on what the relation shows is complete; nil: from the start.
	// A stream's is one offset: rows below it are forgotten. A view has an entry for each of its
	// inputs, as they were when it began to be filled: of a log the offset that its rows were
	// read from, of a view the greatest of its own entries, 0 of what was whole.
	CompleteFrom []uint64
	ErrorCount   uint64
	Rows         uint64
	// Watermark is set only for a view that has a backlog: the block time, in microseconds, up to
	// which it has received all changes of its inputs, or BacklogEnded.
	Watermark *int64
	// Late is set if a view, or one below it, has left late rows out of closed results. Their number
	// is private.
	Late bool
	// Loading is set while a stream has only a part of the rows of a committed load, and for all
	// relations above that stream. They must not be read.
	Loading bool
	// Debt is by how many metered rows a view has gone beyond its budget and not made up for yet.
	Debt uint64
	// Links is the text of Imports. While the relation is live, it is encoded in the place of Reason.
	Links string
}

// Filling reports whether a relation is unreadable only until it has received more rows.
func (s *Status) Filling() bool { return s.State == Backfilling || s.State == Live && s.Loading }
