package session

import (
	"cmp"
	"context"
	"strconv"

	"weir/client/api"
	"weir/node/authn"
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/node/plancache"
	"weir/stream/batch"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// Query is a bound query and the state that it reads.
type Query struct {
	*sql.Select
	State State
	args  []value.Datum // the parameter values that BindQuery was given
	role  string        // for which it was bound
	login string        // the session's own role
}

// MayRead returns an error unless the role that bound the query may also read p.
func (q *Query) MayRead(p plan.Node) error { return q.State.MayRead(q.role, p) }

// BindQuery binds text, which must be a single query, for callers without a connection: the HTTP
// API and proofs. It uses the state that the query would read as the first statement of a
// connection. The caller's role comes from ctx, and a missing privilege results in SQLSTATE 42501.
// params are the values of $1, $2, ... in text format, where nil is NULL.
func (n *Sessions) BindQuery(ctx context.Context, text string, params ...*string) (*Query, error) {
	return n.bindQuery(ctx, nil, text, params)
}

// BindProof is BindQuery for a proof. A node that lags may never get the header that signs its
// newest state, so a caller who accepts stale rows gets the state before.
func (n *Sessions) BindProof(ctx context.Context, text string) (_ *Query, err error) {
	var signed State
	if Lag(ctx) == anyLag && n.excessLag(ctx, n.DefaultMaxLag) > 0 {
		if signed, err = n.Node.Newest(ctx, 0); err == nil {
			signed, err = n.Node.At(ctx, signed.Height()-1)
		}
		if err != nil {
			return nil, err
		}
	}
	return n.bindQuery(ctx, signed, text, nil)
}

// bindQuery is BindQuery for the state at, or the newest if that is nil.
func (n *Sessions) bindQuery(ctx context.Context, at State, text string, params []*string) (
	*Query, error,
) {
	raws, err := plancache.ParseWithin(text, n.Private, &n.Queries.Pool)
	if err != nil {
		return nil, err
	}
	if len(raws) != 1 {
		return nil, &pgwire.Error{SQLState: "42601", Message: "exactly one statement is expected"}
	}
	s := &session{Sessions: n, role: authn.CallerOf(ctx).Role, askedPath: api.SearchPathOf(ctx)}
	s.setSubject(cmp.Or(authn.CallerOf(ctx).Subject, n.Subject))
	s.asOf = at
	b, err := s.bindFresh(ctx, &raws[0], func() (*bound, error) {
		return s.bind(ctx, &raws[0], sql.Options{})
	})
	if err != nil {
		return nil, err
	}
	st, ok := b.stmt.(*sql.Select)
	if !ok || st.Sets {
		what, hint := b.stmt.Tag(), "Run it with weir sql, or sign it as a transaction."
		if ok {
			what = "a statement that changes data"
		}
		switch b.stmt.(type) {
		case *sql.Show, *sql.Explain:
			hint = "Run it in a session, for example with psql."
		}
		return nil, &pgwire.Error{
			SQLState: "25006", Message: what + " is not a query", Hint: hint,
		}
	}
	args, err := ParseParams(b.state, st.Params, params, st.Settings)
	if err != nil {
		return nil, err
	}
	if len(args) > 0 {
		with := sql.Options{ParamTypes: st.Params, Args: args}
		if b, err = s.bindOver(b.state, &raws[0], with, pgcatalog.Transactions{}); err != nil {
			return nil, err
		}
		st = b.stmt.(*sql.Select)
	}
	if err := authn.MayRead(ctx, b.state, st.Plan); err != nil {
		return nil, err
	}
	return &Query{Select: st, State: b.state, args: args, role: s.role, login: s.role}, nil
}

// Answer evaluates a query. The notices report rows that are missing from the relations that it
// reads. The caller must free the result.
func (n *Sessions) Answer(ctx context.Context, q *Query) (*HeldAnswer, []*pgwire.Error, error) {
	a, err := n.Queries.Answer(ctx, q.State, q.Plan)
	if err != nil {
		return nil, nil, evaluationError(withExample(err, func(p plan.Node) error {
			return cmp.Or(q.MayRead(p), authn.MayRead(ctx, q.State, p))
		}))
	}
	missing, err := q.State.Notices(q.Plan)
	if err != nil {
		a.Free()
		return nil, nil, err
	}
	return a, missing, nil
}

// Read returns all rows of a small query that the node itself asks, without its notices. It
// accepts any lag, and does not wake the network.
func (n *Sessions) Read(ctx context.Context, text string) (*batch.Batch, error) {
	q, err := n.BindQuery(WithLag(ctx, 0), text)
	if err != nil {
		return nil, err
	}
	a, _, err := n.Answer(ctx, q)
	if err != nil {
		return nil, err
	}
	defer a.Free()
	return a.Batch(0, a.Len()), nil
}

// resultBatchRows is the maximum number of rows in one batch sent to the client.
const resultBatchRows = 1024

// runQuery checks privileges, evaluates a query, and sends the notices about missing rows. The
// caller must free the result.
func (s *session) runQuery(
	ctx context.Context, q *Query, out pgwire.RowWriter,
) (*HeldAnswer, error) {
	if err := q.State.MayRead(s.currentRole(), q.Plan); err != nil {
		return nil, err
	}
	a, missing, err := s.Answer(ctx, q)
	if err != nil {
		return nil, err
	}
	if err := sendNotices(missing, out); err != nil {
		a.Free()
		return nil, err
	}
	return a, nil
}

// selectRows runs a query and sends its rows to the client.
func (s *session) selectRows(ctx context.Context, q *Query, out pgwire.RowWriter) (string, error) {
	if err := q.State.MayRead(s.currentRole(), q.Plan); err != nil {
		return "", err
	}
	q, err := s.withSuspendedViews(q, out)
	if err != nil {
		return "", err
	}
	to := &rowSender{q: q, out: out}
	a, err := s.Queries.Stream(ctx, q.State, q.Plan, to.send)
	if to.err != nil {
		return "", to.err
	} else if err != nil {
		return "", evaluationError(withExample(err, func(p plan.Node) error {
			return q.State.MayRead(s.currentRole(), p)
		}))
	}
	defer a.Free()
	if err := to.begin(); err != nil {
		return "", err
	}
	for lo := 0; lo < a.Len(); {
		if ctx.Err() != nil {
			return "", context.Cause(ctx)
		}
		part, err := a.Part(lo, min(lo+resultBatchRows, a.Len()))
		if err != nil {
			return "", err
		}
		if err := to.send(part); err != nil {
			return "", err
		}
		lo += part.Len
	}
	return "SELECT " + strconv.Itoa(to.rows), nil
}

// rowSender sends the result of a query to a client.
type rowSender struct {
	q     *Query
	out   pgwire.RowWriter
	begun bool
	rows  int
	err   error // of the last send
}

// begin sends the notices about missing rows, once.
func (r *rowSender) begin() error {
	if r.begun {
		return nil
	}
	r.begun = true
	missing, err := r.q.State.Notices(r.q.Plan)
	if err != nil {
		return err
	}
	return sendNotices(missing, r.out)
}

func (r *rowSender) send(b *batch.Batch) error {
	if r.err = r.begin(); r.err == nil && r.rows > 0 {
		r.err = CheckErased(r.q.State, r.q.Plan) // rows may be erased while a slow client reads
	}
	if r.err == nil {
		r.rows, r.err = r.rows+b.Len, r.out.Batch(b)
	}
	return r.err
}
