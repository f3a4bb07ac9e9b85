package pgwire

import (
	"context"

	"weir/stream/batch"
	"weir/stream/value"
)

// StartupParams are what a client said when it connected. Options holds every startup
// parameter as sent, user and database included. PID is the number by which queries of the
// connection are cancelled.
type StartupParams struct {
	PID                             uint32
	User, Database, ApplicationName string
	Client                          string // its address
	Subject                         string // of an authenticated customer, or ""
	Options                         map[string]string
}

// Backend gives each connection its session. NewSession may refuse with an *Error
// (for example 28000); ctx ends with the connection.
type Backend interface {
	NewSession(ctx context.Context, p StartupParams) (Session, error)
}

// Statement is one statement of a query string.
type Statement interface {
	// Prepare binds it. paramOIDs are the client's type hints, 0 where it has none; the slice may be
	// shorter than the number of parameters.
	Prepare(ctx context.Context, paramOIDs []uint32) (Prepared, error)
}

// The transaction status bytes of the protocol.
const (
	TxIdle   byte = 'I'
	TxBlock  byte = 'T'
	TxFailed byte = 'E'
)

// Session is one connection's state in the backend. The server calls it from one goroutine at
// a time. Errors are *Error where the client is to see a SQLSTATE; any other becomes XX000.
type Session interface {
	// Parse cuts a query string into its statements, empty ones left out.
	Parse(text string) ([]Statement, error)
	// TxStatus is TxIdle, TxBlock or TxFailed.
	TxStatus() byte
	// Abort fails the open transaction, if any, because the client is being sent an error. Nothing
	// else may fail it: an error that a statement returns may never reach the client.
	Abort()
	Close()
}

// NameCutter is a Session that accepts names beyond the limit of their length.
type NameCutter interface {
	// CutNames returns a query string for Parse, and a notice for each name that it has cut.
	CutNames(text string) (string, []*Error)
}

// Joiner is a Session that can run several statements as one transaction.
type Joiner interface {
	// Joins reports whether a statement may be one of several. It does not bind it.
	Joins(s Statement) bool
	// Together runs calls of such statements, all or nothing, and returns what each gives. With an
	// error, it returns the answers of the calls before the one that failed, as far as it knows them.
	Together(ctx context.Context, calls []Call) ([]Answer, error)
}

// Call is a statement with the values of its parameters.
type Call struct {
	Prepared Prepared
	Args     []value.Datum
}

// Answer is what a call of several gives.
type Answer struct {
	Tag     string
	Rows    [][]value.Datum
	Notices []*Error
}

// Prepared is a bound statement; it may be executed any number of times. Columns is nil for
// a statement that returns no rows, and empty for one whose rows have no columns (SELECT FROM t).
// Execute returns the command tag ("SELECT 3"). ctx is cancelled by a CancelRequest and by the end
// of the connection.
type Prepared interface {
	Params() []value.Type
	Columns() []Column
	Execute(ctx context.Context, args []value.Datum, out RowWriter) (commandTag string, err error)
}

// Strategy is how a portal runs its statement if the client limits the rows of an Execute message.
type Strategy uint8

const (
	// RunToCompletion finishes the statement at once, and holds the rows beyond the limit. Its effects
	// thus do not depend on how many rows the client fetches, or on what it runs in between.
	RunToCompletion Strategy = iota
	// Incremental suspends the statement inside its RowWriter. Other statements may run meanwhile, and
	// it may never be resumed.
	Incremental
	// OneSelect is Incremental for a query without side effects, which may also be started before the
	// client executes it.
	OneSelect
)

// Suspendable is implemented by a Prepared whose strategy may be another than RunToCompletion.
type Suspendable interface{ Strategy() Strategy }

func strategyOf(p Prepared) Strategy {
	if s, ok := p.(Suspendable); ok {
		return s.Strategy()
	}
	return RunToCompletion
}

// TxnExit is implemented by a Prepared that may be COMMIT, ROLLBACK or ROLLBACK TO. Only these can
// run in a failed transaction.
type TxnExit interface{ EndsTxn() bool }

func endsTxn(p Prepared) bool {
	e, ok := p.(TxnExit)
	return ok && e.EndsTxn()
}

// Constant is implemented by a Prepared whose rows may depend on nothing. PostgreSQL computes such
// rows when it plans: if that fails, the client gets no description of them. It treats the rows of
// RETURNING in the same way.
type Constant interface{ Constant() bool }

// Renewed is implemented by a Prepared whose columns are those of its next execution only: FETCH
// has those of a cursor that may be declared after it was parsed. It is prepared again when it is
// bound.
type Renewed interface{ Renews() }

// CatalogParams is implemented by a Prepared whose parameters may be OIDs: ParamsAs has OIDOid or
// OIDOids for such a number or array of numbers, 0 for any other parameter.
type CatalogParams interface{ ParamsAs() []uint32 }

// RowWriter takes the rows of a result in order. Its methods block while the client is slow or
// a portal is suspended, and return an error when no more rows are wanted; Execute then stops
// and returns that error. Neither the row nor the batch is kept after the call.
type RowWriter interface {
	Row(row []value.Datum) error
	Batch(b *batch.Batch) error
	Notice(n *Error) error
}

// Redescriber is implemented by a RowWriter that may not have described its columns yet.
type Redescriber interface {
	// Redescribe replaces the columns. It reports false if the client has been told them.
	Redescribe(columns []Column) bool
}

// Origin is the column of a relation that a column of a result shows as it is; zero for others.
type Origin struct {
	Relation uint32
	Column   uint16 // from 1
}

// Origins is implemented by a Prepared that knows where its columns come from. Drivers look up with
// it whether a column can be NULL, and which table a row belongs to.
type Origins interface{ Origins() []Origin }
