package tx

import (
	"strings"

	"weir/stream/value"
)

// Committed tells what a block did. It is this node's view for its own clients: results beyond
// the code are not agreed bytes.
type Committed struct {
	Height     int64
	TimeMicros int64
	AppHash    [32]byte
	Txs        []Result
	Changes    map[uint32]int // rows that came, changed or went, by view
	Work       uint64         // of views: rows that left their operators, and calls; 0 under version 1
	// TxWork is what transactions have used of their work, and FillRows what backfills have used of
	// backfill_rows.
	TxWork, FillRows uint64
	Panics           []Panic
}

// Panic is an internal error that failed one transaction or one view instead of the node.
type Panic struct {
	In      string // InTransaction or InView
	Name    string // the hash of a transaction in hexadecimal, the name of a view, or a description
	Message string
	Stack   string // may be empty
}

// Where a Panic occurred.
const (
	InTransaction = "transaction"
	InView        = "view"
)

// Result is the fate of one transaction of a block.
type Result struct {
	Hash     [32]byte   // SHA-256 of the transaction's bytes
	Rejected *Reject    // nil: it applied
	Ops      []OpResult // one per operation, if it applied
}

// OpResult is what one operation did.
type OpResult struct {
	Rows        int64  // rows inserted, changed or deleted
	Relation    uint32 // the stream that rows were appended to
	Late        int64  // of Rows
	Rejected    int64  // of Rows, and not late
	FirstOffset uint64
	Height      int64 // of the block that applied it: an earlier one for a resend
	Resend      bool
	Part        bool // of a load
	// OnTimeFrom is set where rows are late because their producer is new, or back, and others are
	// further on: rows from this time on, in microseconds since 1970 UTC, would have been on time.
	OnTimeFrom *int64
	// Checking is a table whose rows are still judged by constraints that the operation has added: it
	// is done when that is.
	Checking uint32
	Notices  []Notice // what the client should know; the same on every node
	// Returned are the rows of RETURNING, if a client of this node waits for them.
	Returned [][]value.Datum
	Columns  []Column // of Returned
	// Drawn are the last numbers that the body had drawn from sequences by then, for that client too:
	// what currval gives. The latest one is the last.
	Drawn []Drawn
	// Said is the message of a NOTIFY, for those who listen at this node.
	Said *Said
}

// Drawn is a number that was drawn from a sequence.
type Drawn struct {
	Sequence uint32
	Last     int64
}

// Notice is a message that does not stop a statement.
type Notice struct{ SQLState, Message, Hint string }

// StateBodyKept is the warning that stored definitions keep the old body of a function.
const StateBodyKept = "01F02"

// Severity is WARNING for a notice about a result that may be wrong, and NOTICE otherwise.
func (n Notice) Severity() string {
	if strings.HasPrefix(n.SQLState, "01F") { // Weir's own subclass of warnings
		return "WARNING"
	}
	return "NOTICE"
}

// Column describes a column of returned rows.
type Column struct {
	Name string
	Type value.Type
}
