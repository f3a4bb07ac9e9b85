package session

import (
	"context"
	"time"

	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/value"
)

// Node provides the read snapshots that statements run against.
type Node interface {
	// Newest waits until the given height has been committed, and returns the state after the last
	// block.
	Newest(ctx context.Context, height int64) (State, error)
	// At returns the state after a past block.
	At(ctx context.Context, height int64) (State, error)
	// HasRole reports whether the network has a role with the given name.
	HasRole(role string) (bool, error)
}

// Sender signs writes and submits them to the network.
type Sender interface {
	// Send submits a write and returns after the block that decides it. A rejection is returned as a
	// *tx.Reject, and SQLSTATE 08007 means that the outcome is unknown. Cancelling ctx is only a
	// request: Send returns the cause of ctx only if the write will never be applied.
	Send(ctx context.Context, w Write) (*Outcome, error)
	// NewTxnID assigns an ID to a transaction before it is sent. If writes is set, the caller must
	// eventually pass the ID to Send or Forget.
	NewTxnID(writes bool) uint64
	// ReleaseTxnID ends a transaction that will not be sent.
	ReleaseTxnID(number uint64)
	// TxnStatus returns the status of a transaction as pg_xact_status does, or "" if this node cannot
	// know it.
	TxnStatus(ctx context.Context, number uint64) (string, error)
}

// Write is a set of changes that a role makes atomically: first rows for streams, with each stream
// at most once, and then statements.
type Write struct {
	Role           string
	Subject        string // the customer for whom the role acts, or ""
	Rows           []Rows
	Statements     []string
	Paths          [][]string     // the search path of each statement; nil means the role's default
	Wait           time.Duration  // how long to wait for the outcome
	TxnID          uint64         // from Sender.NewTxnID, or 0
	IgnoreCounts   bool           // the caller does not need the statements' row counts
	SequenceValues [][]tx.Numbers // the sequence values that each statement uses, or nil
	Lease          *tx.Numbers    // if set, the write only leases this many values of a sequence
	LocalRun       *LocalRun      // set if the statements have already run locally
	SideEffects    tx.Beside      // notifications and advisory lock operations
	// Autocommit marks a single statement that reads and writes rows, and has not run locally.
	Autocommit bool
	Routines   bool // a statement that has not run locally may run routines or triggers
}

// Outcome is the result of a committed write.
type Outcome struct {
	Height     int64             // the height of its block
	Changed    []int64           // the number of rows that each operation changed
	Returned   [][][]value.Datum // the rows that each operation returned
	Columns    [][]tx.Column     // the columns of Returned; nil means as the session bound them
	Notices    []*pgwire.Error
	LastValues []tx.Drawn // the last value taken from each sequence, most recent last
}

// Inspector is the State of a node that executes blocks. It provides information that a light node
// does not have.
type Inspector interface {
	State
	// Analyze is like Query, but also measures the rows and the time of each operator.
	Analyze(p plan.Node, clock func() int64, watch func(held int64) error) (
		*engine.Answer, *engine.Drawing, error,
	)
	// Running describes a view's circuit after the last block. It returns nil if there is no such
	// view.
	Running(view uint32) *RunningView
	// Erasures lists the completed and pending erasures of streams.
	Erasures() []Erasure
}

// RunningView describes a view as it runs on this node.
type RunningView struct {
	*engine.Drawing
	Def    *catalog.Relation
	Status catalog.Status
}

// asInspector returns a state as an Inspector, or an error if it is not one.
func asInspector(s State) (Inspector, error) {
	if i, ok := s.(Inspector); ok {
		return i, nil
	}
	return nil, &pgwire.Error{
		SQLState: "0A000", Message: "this node does not execute blocks and cannot answer this",
		Hint: "Ask a validator.",
	}
}
