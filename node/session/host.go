package session

import (
	"context"

	"weir/node/pgwire"
	"weir/node/plancache"
	"weir/stream/value"
)

// Host is a session of NewSession in which another room runs statements of its own.
type Host interface {
	pgwire.Session
	pgwire.Joiner
	pgwire.Whole
	// Bound is the query of a statement that this session has prepared, as an execution binds it. It
	// refuses one that the role may not read.
	Bound(ctx context.Context, p pgwire.Prepared, args []value.Datum) (*Query, error)
	// Run runs a statement under statement_timeout. A failure fails the transaction block.
	Run(ctx context.Context, text string, do func(context.Context) error) error
	// ReadAsOf makes the transaction block that has begun read a height.
	ReadAsOf(ctx context.Context, height int64) error
	// Own is what the session has beside its transaction.
	Own() *CallSession
}

// Bound implements Host.
func (s *session) Bound(ctx context.Context, p pgwire.Prepared, args []value.Datum) (
	*Query, error,
) {
	if own, ok := p.(*prepared); ok {
		b, err := own.again(ctx, args)
		if err != nil {
			return nil, err
		}
		if st := queryOf(b.stmt); st != nil && !b.system {
			return &Query{st, b.state}, b.state.MayRead(s.role, st.Plan)
		}
	}
	return nil, &pgwire.Error{
		SQLState: "0A000", Message: "only queries over stored relations can be followed",
	}
}

// Run implements Host. What waits for changes is not slow, so no log tells of it.
func (s *session) Run(ctx context.Context, text string, do func(context.Context) error) error {
	ended := s.does.Runs(text)
	defer func() { ended(s.TxStatus()) }()
	ctx, cancel := s.vars.Timed(ctx)
	defer cancel()
	err := s.allowed(&plancache.Raw{})
	if err == nil {
		err = do(ctx)
	}
	if err != nil {
		s.fail()
	}
	return Refusal(err)
}

// ReadAsOf implements Host.
func (s *session) ReadAsOf(ctx context.Context, height int64) error {
	if s.status != pgwire.TxBlock || !s.block.Queue.Empty() {
		return &pgwire.Error{
			SQLState: "25001", Message: "a snapshot must be set at the beginning of a transaction block",
			Hint: "Begin with BEGIN ISOLATION LEVEL REPEATABLE READ.",
		}
	}
	state, err := s.Node.At(ctx, height)
	if err == nil {
		s.asOf = state
	}
	return err
}
