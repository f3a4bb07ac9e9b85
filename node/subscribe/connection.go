package subscribe

import (
	"context"
	"errors"

	"weir/node/pgwire"
	"weir/node/session"
	"weir/stream/plan"
	"weir/stream/sql/parse"
)

// Backend extends the sessions of Sessions with SUBSCRIBE and cursors.
type Backend struct {
	*session.Sessions
	Source   Source
	Stopping context.Context // when cancelled, ends all statements that wait for changes
}

var _ pgwire.Backend = (*Backend)(nil)

// ErrStopping is the error that subscribers receive when the node shuts down.
var ErrStopping = &pgwire.Error{
	SQLState: "57P01", Message: "terminating connection due to administrator command",
	Hint: "Resume on another node, after the last complete height.",
}

// NewSession implements pgwire.Backend.
func (b *Backend) NewSession(ctx context.Context, p pgwire.StartupParams) (pgwire.Session, error) {
	s, err := b.Sessions.NewSession(ctx, p)
	if err != nil {
		return nil, err
	}
	return &connection{
		host: s.(session.Host), node: b.Sessions.Node, stopping: b.Stopping,
		cursors: map[string]*cursor{}, wire: pgwire.ConnectionOf(ctx),
		source: Guarded{b.Source, b.Sessions.Node, func(now session.State, query plan.Node) error {
			return now.MayRead(p.User, query)
		}},
	}, nil
}

// connection is a session that supports SUBSCRIBE and cursors.
type connection struct {
	host     session.Host
	node     session.Node
	source   Guarded
	stopping context.Context
	cursors  map[string]*cursor
	wire     *pgwire.Connection // nil for a session without a connection
}

var (
	_ pgwire.Session = (*connection)(nil)
	_ pgwire.Joiner  = (*connection)(nil)
)

// Host returns the underlying session, for packages that add their own statements.
func (s *connection) Host() session.Host { return s.host }

// TxStatus implements pgwire.Session.
func (s *connection) TxStatus() byte { return s.host.TxStatus() }

// Abort implements pgwire.Session.
func (s *connection) Abort() { s.host.Abort() }

// Joins implements pgwire.Joiner.
func (s *connection) Joins(one pgwire.Statement) bool { return s.host.Joins(one) }

// Together implements pgwire.Joiner.
func (s *connection) Together(ctx context.Context, calls []pgwire.Call) ([]pgwire.Answer, error) {
	return s.host.Together(ctx, calls)
}

// BeginImplicit implements pgwire.ImplicitTxnSession.
func (s *connection) BeginImplicit(ctx context.Context) bool { return s.host.BeginImplicit(ctx) }

// EndImplicit implements pgwire.ImplicitTxnSession.
func (s *connection) EndImplicit(ctx context.Context, failed bool) error {
	return s.host.EndImplicit(ctx, failed)
}

// Close implements pgwire.Session.
func (s *connection) Close() {
	s.closeAll(func(*cursor) bool { return true })
	s.host.Close()
}

// run executes one of this package's statements, and cancels it if the node shuts down.
func (s *connection) run(ctx context.Context, text string, do func(context.Context) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	if s.stopping != nil {
		defer context.AfterFunc(s.stopping, func() { cancel(ErrStopping) })()
	}
	return s.host.Run(ctx, text, do)
}

// Parse implements pgwire.Session.
func (s *connection) Parse(text string) ([]pgwire.Statement, error) {
	if !mayConcern(text) {
		return s.host.Parse(text)
	}
	parts, rest, err := parseSyntax(text)
	if e, ok := errors.AsType[*parse.Error](err); ok && e.SQLState[:2] == "54" {
		return s.host.Parse(text) // the session reports exceeded limits itself
	}
	if err != nil {
		return nil, session.ClientError(err)
	}
	if rest == "" {
		rest = text
	}
	others, err := s.host.Parse(rest)
	if err != nil {
		return nil, err
	}
	out := make([]pgwire.Statement, len(parts))
	for i, p := range parts {
		if p.Statement != nil {
			out[i] = &statement{s, p}
			continue
		}
		if len(others) == 0 {
			return nil, errors.New("the session parsed fewer statements than expected")
		}
		if out[i], others = others[0], others[1:]; p.Ends || p.Discards {
			out[i] = &txnEnd{s, out[i], p.Discards}
		}
	}
	return out, nil
}
