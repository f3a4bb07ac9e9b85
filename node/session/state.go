package session

import (
	"weir/app/tx"
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/protocol/feature"
	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// State is an immutable read snapshot of the replicated state at one height.
type State interface {
	pgcatalog.State
	Height() int64
	// Now returns the block time in microseconds since the Unix epoch.
	Now() int64
	// TxLimits returns the limits that apply to the next transactions.
	TxLimits() tx.Limits
	// Path returns the default search path of a role, or nil for only public. For the empty role it
	// returns the path of the node's organisation.
	Path(role string) ([]string, error)
	// MayRead returns an error unless the role may read all relations of a plan. The empty role is an
	// anonymous caller.
	MayRead(role string, p plan.Node) error
	// Query evaluates a plan, all of whose relations must be readable. The engine calls watch with the
	// query's current memory use, and stops if it returns an error.
	Query(p plan.Node, watch func(held int64) error) (*engine.Answer, error)
	// Executors returns the preferred executor for a plan, followed by its fallbacks.
	Executors(p plan.Node) []engine.Executor
	// ValidateRows returns the index of the first row that its stream would reject, and the reason.
	// The check is advisory: validators decide when they execute the block.
	ValidateRows(r Rows) (row int, err error)
	// Notices returns warnings about rows that are missing from the relations that a plan reads.
	Notices(p plan.Node) ([]*pgwire.Error, error)
}

// OptimisticState is a State over which the statements of a transaction can run locally before they
// are sent.
type OptimisticState interface {
	State
	// BeginLocal starts a local transaction for a role. began is the value of now(), or 0 for the
	// state's block time. If repeatable is set, result digests also cover the rows that UPDATE and
	// DELETE match. temp holds the session's temporary relations, and may be nil.
	BeginLocal(role string, began int64, repeatable bool, temp TempRelations) (LocalTxn, error)
}

// LocalTxn is a read snapshot overlaid with the write set of an open transaction.
type LocalTxn interface {
	OptimisticState
	// Run runs one statement. A rejection is returned as a *tx.Reject.
	Run(text string, path []string, from *VolatileSource) (*RunResult, error)
	// SetSubject sets the customer for whom the following statements act.
	SetSubject(subject string)
	// SetAppended sets the streams for which rows are buffered before the following statements.
	SetAppended(streams []uint32)
	// Setvals returns the state after the last statement, even if that has failed, of the sequences
	// on which the transaction has called setval.
	Setvals() []Setval
	// Mark returns a function that undoes all changes made after the call.
	Mark() (undo func())
	// RowName returns the lock name of the table row with the given primary key.
	RowName(table uint32, key []value.Datum) string
	// OwnWrites returns how many writes the transaction has made to the rows of a table.
	OwnWrites(table uint32) int
	// OwnVersion returns a checksum of the transaction's last write to the named row, or 0.
	OwnVersion(name string) uint64
	// Hide makes the rows with the given lock names invisible.
	Hide(rows []string)
	// CheckDeferred checks the constraints that are deferred to the end of the transaction.
	CheckDeferred() error
	// TemporariesAtCommit returns the session's temporary relations with the transaction's changes, or
	// nil if there are none.
	TemporariesAtCommit() TempRelations
	// StillValid reports whether everything that the transaction has read is unchanged in a later
	// state.
	StillValid(now State) bool
	// ChangesRows reports whether the statements have updated or deleted rows. It is false where
	// validators cannot check a LocalRun's Snapshot.
	ChangesRows() bool
	Began() int64
	// Size returns the approximate memory use of the transaction in bytes.
	Size() int64
	// Work returns the work that the statements have used.
	Work() uint64
}

// RunResult is the result of running a statement in a LocalTxn.
type RunResult struct {
	Count       int64           // the number of rows inserted, updated, deleted or returned
	Returned    [][]value.Datum // the rows of a query or of RETURNING
	Notices     []*pgwire.Error
	Digest      []byte     // the result digest; empty for DDL
	Locks       RowLockSet // the row locks that the statement needs
	Text        string     // the text for validators, or "" if it is not sent
	Unvalidated bool       // it read replicated data, but validators will not check that
	LastValues  []tx.Drawn // the last value taken from each sequence, most recent last
	Settings    []*sql.Set // the changes that its routines have made to settings
}

// asOptimistic returns a state as an OptimisticState. It returns false if the state or the protocol
// version does not support optimistic concurrency.
func asOptimistic(state State) (OptimisticState, bool) {
	g, ok := state.(OptimisticState)
	return g, ok && state.TxLimits().Rules.Supports(feature.ConflictDetection)
}
