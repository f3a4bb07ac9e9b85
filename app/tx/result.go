package tx

import (
	"iter"
	"strings"

	"weir/stream/value"
)

// Committed describes the effects of a committed block to this node's clients. Of a transaction's
// result, only the code and the outcome are part of consensus.
type Committed struct {
	Height     int64
	TimeMicros int64
	AppHash    [32]byte
	Txs        []Result
	Changes    map[uint32]int // rows added, changed or removed, by view
	Work       uint64         // of views: emitted rows and calls; 0 in version 1
	// ViewWork is the work of each view on the changes of the block, without backfills.
	ViewWork map[uint32]uint64
	// TxWork is the work that transactions used, and FillRows is the part of backfill_rows that
	// backfills used.
	TxWork, FillRows uint64
	// Budgeted is the work that statements took from their budgets, even if they were rejected.
	Budgeted uint64
	Panics   []Panic
	// Idle is set if the block had no transaction and nothing to maintain.
	Idle bool
	// Writes counts the rows that the block has written, by table.
	Writes map[uint32]WriteCounts
	// Scheduled has a result for each script with side effects that ran outside the transactions.
	Scheduled []OpResult
}

// WriteCounts is the number of rows that have been written to a relation, for statistics.
type WriteCounts struct{ Inserted, Updated, Deleted int64 }

// Panic is an internal error that failed one transaction or one view instead of the node.
type Panic struct {
	In      string // InTransaction or InView
	Name    string // a transaction hash in hexadecimal, a view name, or a description
	Message string
	Stack   string // may be empty
}

// Where a Panic occurred.
const (
	InTransaction = "transaction"
	InView        = "view"
)

// Result is the outcome of one transaction in a block.
type Result struct {
	Hash     [32]byte   // SHA-256 of the transaction's bytes
	Rejected *Reject    // nil if it was applied
	Ops      []OpResult // one per operation, if it was applied
	Outcome  []byte     // of a call that this block has decided; see package outcome
	Group    bool       // it is a group, whose statements have been executed
	Attested *Attested  // set if it is a request for an attested answer, and was applied
}

// OpResult is the outcome of one operation.
type OpResult struct {
	Rows        int64  // rows inserted, updated or deleted
	Relation    uint32 // the stream that rows were appended to
	Late        int64  // late rows among Rows
	Rejected    int64  // rejected rows among Rows; disjoint from Late
	FirstOffset uint64
	Height      int64 // of the block that applied it; earlier for a resend
	Resend      bool
	Part        bool // the operation is a part of a load
	// Routine is set for a query, a call or a change to rows, and Defines if its routines ran DDL.
	Routine, Defines bool
	// OnTimeFrom is set if rows are late because their producer is new or returning, and other
	// producers are ahead. It is the earliest event time, in Unix microseconds, that would have been
	// on time.
	OnTimeFrom *int64
	// Checking is the id of a table whose existing rows are still being validated against constraints
	// that the operation added. The operation is complete only when that finishes.
	Checking uint32
	Notices  []Notice // for the client; the same on every node
	// Returned holds the RETURNING rows, if a client of this node is waiting for them.
	Returned [][]value.Datum
	Columns  []Column // of Returned
	// Drawn holds, for the same client, the last value that the transaction had taken from each
	// sequence, most recent last. It supports currval.
	Drawn []Drawn
	// Said is the message of a NOTIFY, for this node's listeners.
	Said *Said
	// Nested has the results of the appends and notifications of the transaction's routines. Only its
	// last operation has them.
	Nested []OpResult
	// Failure is set for a statement of a group that was rejected. Work is what such a statement has
	// used, whether or not it failed.
	Failure *Reject
	Work    uint64
}

// Drawn is the last value taken from a sequence.
type Drawn struct {
	Sequence uint32
	Last     int64
}

// Notice is a message that does not abort its statement.
type Notice struct {
	SQLState, Message, Hint string
	Level, Detail           string // of RAISE
}

// StateBodyKept is the SQLSTATE of the warning that stored definitions keep the old body of a
// function.
const StateBodyKept = "01F02"

// Severity returns WARNING for a notice about a result that may be wrong, and NOTICE otherwise.
func (n Notice) Severity() string {
	if n.Level != "" {
		return n.Level
	}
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

// WithNested iterates over the results of operations, each followed by its Nested results.
func WithNested(ops []OpResult) iter.Seq[*OpResult] {
	return func(yield func(*OpResult) bool) {
		for i := range ops {
			if !yield(&ops[i]) {
				return
			}
			for k := range ops[i].Nested {
				if !yield(&ops[i].Nested[k]) {
					return
				}
			}
		}
	}
}
