package session

import (
	"context"

	"weir/node/pgwire"
	"weir/node/plancache"
	"weir/stream/value"
)

// Host is the interface through which other packages, such as node/commands and node/subscribe, run
// their own statements in a session from NewSession.
type Host interface {
	pgwire.Session
	pgwire.Joiner
	pgwire.ImplicitTxnSession
	// Bound binds a prepared query as an execution would, and returns it without running it. It fails
	// if the role may not read the query's relations.
	Bound(ctx context.Context, p pgwire.Prepared, args []value.Datum) (*Query, error)
	// Run calls do as a statement of the session, under statement_timeout.
	Run(ctx context.Context, text string, do func(context.Context) error) error
	// WithLag adds the session's weir.max_lag to a context.
	WithLag(ctx context.Context) context.Context
	// CheckFeed is Sessions.CheckFeed.
	CheckFeed(ctx context.Context, relations []uint32) error
	// ReadAsOf makes the open transaction read the state at a height.
	ReadAsOf(ctx context.Context, height int64) error
	// LockTable makes validators check all that the open transaction reads from now on.
	LockTable()
	// Resources returns the session's advisory locks and notification channels.
	Resources() *Resources
}

// Bound implements Host.
func (s *session) Bound(ctx context.Context, p pgwire.Prepared, args []value.Datum) (
	*Query, error,
) {
	if stmt, ok := p.(*prepared); ok {
		b, err := stmt.rebind(ctx, args)
		if err != nil {
			return nil, err
		}
		if st := queryOf(b.stmt); st != nil && !b.system {
			return &Query{Select: st, State: b.state, args: args, role: s.currentRole(), login: s.role},
				b.state.MayRead(s.currentRole(), st.Plan)
		}
	}
	return nil, ErrNotStoredQuery
}

// ErrNotStoredQuery is the error of Host.Bound for any other statement than a query over the
// network's relations.
var ErrNotStoredQuery error = &pgwire.Error{
	SQLState: "0A000", Message: "only queries over stored relations can be followed",
	Hint: "Poll the system catalogs with ordinary queries.",
}

// Run implements Host. It does not log slow statements, because these statements may wait for
// changes.
func (s *session) Run(ctx context.Context, text string, do func(context.Context) error) error {
	start := s.activity.beginStatement(text)
	defer func() { s.activity.endStatement(start, s.TxStatus()) }()
	ctx, cancel := s.vars.WithStatementTimeout(ctx)
	defer cancel()
	err := s.checkNotAborted(&plancache.Raw{})
	if err == nil {
		err = s.endSeries(ctx, discardWriter{})
	}
	if err == nil {
		err = do(ctx)
	}
	return ClientError(err)
}

// ReadAsOf implements Host.
func (s *session) ReadAsOf(ctx context.Context, height int64) error {
	if s.status != pgwire.TxBlock || !s.txn.Buffer.Empty() {
		return &pgwire.Error{
			SQLState: "25001", Message: "a snapshot must be set at the beginning of a transaction block",
			Hint: "Begin with BEGIN ISOLATION LEVEL REPEATABLE READ.",
		}
	}
	state, err := s.Node.At(ctx, height)
	if err == nil {
		s.asOf, s.readsPast = state, true
	}
	return err
}
