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

// Queries runs the queries of sessions, and Held is what one holds.
type (
	Queries = queryQueries
	Held    = queryHeld
)

// Node has the states that statements read.
type Node interface {
	// Newest waits until a height has been committed, and returns the state after the last block.
	Newest(ctx context.Context, height int64) (State, error)
	// At returns the state after a block of the past.
	At(ctx context.Context, height int64) (State, error)
	// HasRole reports whether the network has a role, whose sessions may read.
	HasRole(role string) (bool, error)
}

// What statements read and run over; see package block.
type (
	State  = TxnState
	Ground = txnGround
	Trial  = txnTrial
	// Temporary are the temporary relations of a session.
	Temporary = txnTemporary
	Ran       = txnRan
)

// Sender takes changes into the network.
type Sender interface {
	// Send returns after the block that decides a write. A refusal is a *tx.Reject; 08007 says that
	// the outcome is not known. The end of ctx is a wish: its cause is the error only if the write
	// never happens.
	Send(ctx context.Context, w Write) (*Outcome, error)
	// Number gives a transaction its number before it is sent. One that writes must end with Send or
	// with Forget.
	Number(writes bool) uint64
	// Forget ends a transaction that is not sent.
	Forget(number uint64)
	// Fate says what became of a transaction, as pg_xact_status does: "" if this node cannot know.
	Fate(ctx context.Context, number uint64) (string, error)
}

// Write is what a role changes, all or nothing: rows of streams, each stream at most once, and then
// statements.
type Write struct {
	Role       string
	Rows       []Rows
	Statements []string
	Paths      [][]string     // along which the names of each are looked up; nil: that of the role
	Wait       time.Duration  // for the block that decides it
	Number     uint64         // that Sender.Number gave it; 0: none
	Uncounted  bool           // nobody asks what its statements have changed
	Numbers    [][]tx.Numbers // that each statement brings; nil: none does
	Lease      *tx.Numbers    // it does nothing but take so many from a sequence; nil: no lease
	Ahead      *Ahead         // of a block whose statements have run before; nil: they have not
	Beside     tx.Beside      // messages, and what becomes of advisory locks
}

// Rows are rows of one stream.
type Rows = BufferRows

// Outcome is what the network did.
type Outcome struct {
	Height   int64             // of the block
	Changed  []int64           // rows that each operation has changed
	Returned [][][]value.Datum // what each gives back
	Columns  [][]tx.Column     // of Returned; nil: as the session has bound them
	Notices  []*pgwire.Error
	Drawn    []tx.Drawn // the last numbers of sequences, the latest one last
}

// Inspector is a State of a node that executes blocks, which can tell more than others.
type Inspector interface {
	State
	// Analyze is Query, and counts the rows and the time of each operator.
	Analyze(p plan.Node, clock func() int64, watch func(held int64) error) (
		*engine.Answer, *engine.Drawing, error,
	)
	// Running draws a view as the last block left it, nil if there is none.
	Running(view uint32) *Running
	// Erasures lists which rows of streams were erased, or will be.
	Erasures() []Erasure
}

// Running is a view as it runs on this node.
type Running struct {
	*engine.Drawing
	Def    *catalog.Relation
	Status catalog.Status
}

// Erasure is a row of SHOW ERASURES.
type Erasure = erasuresErasure

// inspector returns a state that can tell more, or a refusal.
func inspector(s State) (Inspector, error) {
	if i, ok := s.(Inspector); ok {
		return i, nil
	}
	return nil, &pgwire.Error{
		SQLState: "0A000", Message: "this node does not execute blocks and cannot answer this",
		Hint: "Ask a validator.",
	}
}
