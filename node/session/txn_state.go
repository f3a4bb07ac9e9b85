package session

import (
	"weir/app/tx"
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/value"
)

// TxnState is what a network had agreed on at one height. It never changes.
type TxnState interface {
	pgcatalog.State
	Height() int64
	// Now is the time of the block in microseconds since 1970.
	Now() int64
	// TxLimits are the limits of transactions that may come next.
	TxLimits() tx.Limits
	// Path is the search path of a role that has chosen none, nil for public alone; that of nobody is
	// the path of the node's organisation.
	Path(role string) ([]string, error)
	// MayRead refuses a role that has no right to read a relation that a plan reads; "" is nobody.
	MayRead(role string, p plan.Node) error
	// Query evaluates a plan, whose relations must all answer. watch follows it as that of engine.Env
	// does.
	Query(p plan.Node, watch func(held int64) error) (*engine.Answer, error)
	// Executors returns the preferred executor for a plan, followed by its fallbacks.
	Executors(p plan.Node) []engine.Executor
	// Judge finds the first of some rows that their stream would reject, and says why. The block that
	// they come into has the last word.
	Judge(r BufferRows) (row int, err error)
	// Notices say what the relations that a plan reads do not have any more.
	Notices(p plan.Node) ([]*pgwire.Error, error)
}

// txnGround is a State over which the statements of a transaction block can run before they are
// sent.
type txnGround interface {
	TxnState
	// Try begins a block of a role, in a session that has temporary relations, or nil. now() gives a
	// time of before, or if that is 0, that of the state.
	Try(role string, began int64, found bool, own txnTemporary) (txnTrial, error)
}

// txnTrial is a State as the statements of a transaction block have it so far.
type txnTrial interface {
	txnGround
	// Run runs one statement. The error of one that is refused is a *tx.Reject.
	Run(text string, path []string, from *Draw) (*txnRan, error)
	// Mark notes how things stand; undo goes back there.
	Mark() (undo func())
	// RowName names the row of a table that has a key.
	RowName(table uint32, key []value.Datum) string
	// Hide takes rows away by their names, as if nobody had written them.
	Hide(rows []string)
	// Settle judges the constraints that wait for the end of the transaction.
	Settle() error
	// Left are the temporary relations of the session as the block leaves them, nil if there are none.
	Left() txnTemporary
	// Stands reports whether a later state has all that the block has read as it was then.
	Stands(now TxnState) bool
	Began() int64
	// Size is how much memory the block takes, about.
	Size() int64
	// Work is how much the statements have done.
	Work() uint64
}

// txnRan is what a statement has done in a Trial.
type txnRan struct {
	Count    int64           // of rows that were inserted, changed, deleted or given
	Returned [][]value.Datum // what RETURNING or a query gives
	Notices  []*pgwire.Error
	Shown    []byte      // a digest of what the program sees of it; empty for a definition
	Rows     RowLockRows // that no other session may change before it has ended
	Text     string      // the statement for validators; "": it is not for them
	Untold   bool        // those do not learn what it has read of the network
	Drawn    []tx.Drawn  // the last numbers of sequences, the latest one last
}

// over returns a state if the rules of the network and the state let blocks run over it.
func over(state TxnState) (txnGround, bool) {
	g, ok := state.(txnGround)
	return g, ok && state.TxLimits().Rules.Programs
}
