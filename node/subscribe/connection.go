package subscribe

import (
	"context"

	"weir/node/dispatch"
	"weir/node/pgwire"
)

// Extension adds SUBSCRIBE and its cursors to sessions.
type Extension struct{ Source Source }

// ErrStopping is the error that subscribers receive when the node shuts down.
var ErrStopping = &pgwire.Error{
	SQLState: "57P01", Message: "terminating connection due to administrator command",
	Hint: "Resume on another node, after the last complete height.",
}

// Open implements dispatch.Extension.
func (e Extension) Open(
	ctx context.Context, _ pgwire.StartupParams, next dispatch.Session,
) dispatch.Grammar {
	s := &connection{
		host: next, cursors: map[string]*cursor{}, wire: pgwire.ConnectionOf(ctx),
		source: e.Source,
	}
	return dispatch.Grammar{
		Concerns: mayConcern, Parse: s.statement,
		Close: func() { s.closeAll(func(*cursor) bool { return true }) },
	}
}

// connection holds the cursors of a session.
type connection struct {
	host    dispatch.Session
	source  Source
	cursors map[string]*cursor
	wire    *pgwire.Connection // nil for a session without a connection
}

// run executes one of this package's statements, and cancels it if the node shuts down.
func (s *connection) run(ctx context.Context, text string, do func(context.Context) error) error {
	ctx, cancel := context.WithCancelCause(s.host.WithLag(ctx))
	defer cancel(nil)
	if s.host.Stopping != nil {
		defer context.AfterFunc(s.host.Stopping, func() { cancel(ErrStopping) })()
	}
	return s.host.Run(ctx, text, do)
}

// statement parses a statement of this package, or wraps one that may close cursors.
func (s *connection) statement(r *dispatch.Reader) (pgwire.Statement, error) {
	switch p, err := (&reader{r}).part(); {
	case err != nil:
		return nil, err
	case p.Statement != nil:
		return &statement{s, p}, nil
	case p.Ends || p.Discards:
		return &txnEnd{s: s, discards: p.Discards}, nil
	}
	return nil, nil
}
